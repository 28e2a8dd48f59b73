package io.kadmos.dht.membership;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.rpc.HandlerRegistry;
import io.kadmos.dht.runtime.EventLoop;

/** The real membership components of a small bootstrapped cluster, for testing code that monitors other nodes. */
public final class BootstrappedClusterFixture {

    private final MembershipFixture town = new MembershipFixture(1);
    private final List<MembershipFixture.Resident> residents = new ArrayList<>();

    /** Creates nodes that know each other and are all still joining. */
    public BootstrappedClusterFixture(String... names) {
        for (String name : names) {
            residents.add(town.settle(name, residents.size(), List.of(names), List.of(MembershipFixture.endpoint(0))));
        }
        residents.forEach(MembershipFixture.Resident::start);
        pass(ofSeconds(10));
    }

    public EventLoop loop() {
        return town.loop;
    }

    public void pass(Duration time) {
        town.loop.run(time);
    }

    public Member member(String name) {
        return resident(Id.ofNode(MembershipFixture.CLUSTER, name)).local().asMember();
    }

    public Membership membership(Member member) {
        return resident(member.node()).membership();
    }

    public HandlerRegistry server(Member member) {
        return resident(member.node()).server();
    }

    /** Changes the state of a node, and propagates the change to the other nodes. */
    public void enter(Member member, NodeState state) {
        membership(member).enter(state);
        pass(ofMillis(100));
    }

    public void crash(Member member) {
        resident(member.node()).crash();
    }

    public void start(Member member) {
        resident(member.node()).start();
    }

    private MembershipFixture.Resident resident(Id node) {
        return residents.stream().filter(each -> each.local().id().equals(node)).findFirst().orElseThrow();
    }
}
