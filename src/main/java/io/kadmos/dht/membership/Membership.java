package io.kadmos.dht.membership;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.channel.SenderInstance;
import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.kademlia.BucketUpkeep;
import io.kadmos.dht.kademlia.KademliaSettings;
import io.kadmos.dht.kademlia.LookupDriver;
import io.kadmos.dht.kademlia.LookupTrace;
import io.kadmos.dht.kademlia.RoutingTable;
import io.kadmos.dht.membership.bootstrap.Bootstrap;
import io.kadmos.dht.membership.bootstrap.BootstrapPlan;
import io.kadmos.dht.membership.clock.ClusterTime;
import io.kadmos.dht.membership.clock.Skew;
import io.kadmos.dht.membership.peer.AddressBook;
import io.kadmos.dht.membership.peer.LocalNode;
import io.kadmos.dht.membership.peer.MembershipContext;
import io.kadmos.dht.membership.peer.MembershipSettings;
import io.kadmos.dht.membership.peer.Moment;
import io.kadmos.dht.membership.peer.Peer;
import io.kadmos.dht.message.Introduction;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.Response.Disagrees;
import io.kadmos.dht.message.Response.Disagrees.Cause;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.record.RememberedNode;
import io.kadmos.dht.rpc.HandlerRegistry;
import io.kadmos.dht.rpc.Rpc;
import io.kadmos.dht.rpc.SenderTrust;
import io.kadmos.dht.status.DuplicateNode;
import io.kadmos.dht.status.ForeignNode;

/**
 * The entry point of this package: which other nodes exist, their addresses and states, and the bootstrap record
 * (protocol.md §9, §11). It wires the parts of the package and routes events between them.
 *
 * <p>
 * Membership decides only which node is asked first, never what a quorum is (protocol.md C1). It tracks at most
 * {@code AddressBook.MAX_PEERS} other nodes. All methods run on the event loop and never block.
 */
public final class Membership implements Rpc.Peers {

    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);

    /** The other parts keep the initial value: only the advertised address changes, and this class announces it. */
    private LocalNode self;
    private final BootstrapPlan plan;
    private final MembershipContext context;
    private final Consumer<NodeEvent> events;

    private final AddressBook book = new AddressBook();
    private final ClusterTime time;
    private final RoutingTable table;
    private final LookupDriver lookups;
    private final Handshake handshake;
    private final Liveness liveness;
    private final BucketUpkeep upkeep;
    private final Join join;
    private final Bootstrap bootstrap;
    private final PathProbes paths;
    private final IdentityConflicts identityConflicts;
    private final OwnCluster cluster;
    private final MemberClaims claims;
    private final AbsentMembers absent;

    private Listeners listeners = Listeners.NONE;
    private NodeState state = NodeState.JOINING;
    private boolean isContested;

    /** Connects the parts. No message is sent and no timer runs before {@link #start}. */
    public Membership(LocalNode self, BootstrapPlan plan, MembershipSettings settings, KademliaSettings kademlia,
            MembershipContext context, Consumer<NodeEvent> events) {
        this.self = self;
        this.plan = plan;
        this.context = context;
        this.events = events;
        time = new ClusterTime(book, context::now, context.loop()::confirmSleep, context.otherMembers());
        identityConflicts = new IdentityConflicts(self.nodeName(), context::now);
        table = new RoutingTable(self.id(), kademlia, context.loop().uptime());
        cluster = new OwnCluster(self.clusterName(), book, table, time, identityConflicts,
                explanation -> listeners.conflict().accept(explanation));
        claims = new MemberClaims(book, context);
        handshake = new Handshake(self, this::introduction, book, context, settings, this::onHandshake);
        liveness = new Liveness(book, settings, context, time::isInDoubt, this::onLivenessEvent);
        lookups = new LookupDriver(self.id(), table, kademlia, context.network(),
                new LookupFindings(book, table, handshake, liveness, this::heard), events);
        upkeep = new BucketUpkeep(table, lookups, liveness::ping, context.loop(), context.random(), kademlia);
        join = new Join(self.id(), book, handshake, lookups, upkeep,
                new Join.Context(context, settings, new InitialMembers(self, plan, this::bootstrapRecord)));
        bootstrap = new Bootstrap(self, plan, book, settings,
                new Bootstrap.Context(context, this::introduction, this::decided,
                        () -> join.hasRuledOutCluster() && identityConflicts.nameTaken().isEmpty()));
        paths = new PathProbes(book, settings, context);
        absent = new AbsentMembers(book, context, handshake::initiate);
    }

    /** Registers the handlers for all requests that this package serves. */
    public void registerHandlers(HandlerRegistry server) {
        server.on(Request.Hello.class, handshake::reply);
        new PeerQueries(time, table, this::heard).registerHandlers(server);
        server.on(Request.ProposeBootstrap.class, bootstrap::reply);
        server.on(Request.OfferBootstrapRecord.class, bootstrap::reply);
        server.on(Request.AskBootstrapRecord.class, this::reply);
    }

    /** Starts the bootstrap or the join, and the listener calls. The caller must load the node metadata first. */
    public void start(Listeners whoActs) {
        listeners = whoActs;
        bootstrap.start();
        join.start();
        liveness.start();
        upkeep.start();
        paths.start();
        absent.start();
    }

    /** Stops every timer. */
    public void close() {
        bootstrap.close();
        join.close();
        liveness.close();
        upkeep.close();
        paths.close();
        absent.close();
    }

    /** Changes this node's state and announces it by a handshake with every node that is not suspect. */
    public void enter(NodeState next) {
        if (state != next) {
            state = next;
            introduceEverywhere();
        }
    }

    /** Announces a new address of this node to every node that is not suspect. */
    public void advertise(Endpoint endpoint) {
        self = self.at(endpoint);
        introduceEverywhere();
    }

    /**
     * Records an authenticated message from this contact. A node that is known at this address and not suspect counts
     * as alive. Any other node counts only after a handshake at this address (protocol.md W12).
     */
    public void heard(Contact from) {
        boolean isWhereItShouldBe = book.peer(from.id())
                .filter(peer -> !peer.isSuspect() && peer.contact().equals(from)).isPresent();
        if (isWhereItShouldBe) {
            liveness.heard(from.id());
        } else {
            handshake.initiateWithSender(from);
        }
    }

    /** Challenges the node at an address that has not been verified since startup (protocol.md W15). */
    @Override
    public void challenge(Contact from) {
        handshake.initiateWithSender(from);
    }

    /**
     * Handles a report that another live process has this node's disk or a copy of it. This process starts no more
     * handshakes until it exits (protocol.md B8).
     *
     * @param competitor the location of that process, for operators
     */
    private void contested(String competitor) {
        if (!isContested) {
            isContested = true;
            handshake.yieldIdentity();
            listeners.contested().accept(competitor);
        }
    }

    @Override
    public SenderTrust standing(SenderInstance sender) {
        return SenderTrust.of(sender.identity(), cluster.id());
    }

    @Override
    public void heardOtherCluster(Contact from, String name, Id theirs) {
        cluster.heardOther(from, name, theirs);
    }

    @Override
    public void pingedByOtherCluster(Id node, Id theirs) {
        if (claims.add(node, theirs)) {
            listeners.conflict().accept("the nodes of the cluster " + theirs + " take this node for their member");
        }
    }

    /** Whether this node has probably bootstrapped by mistake, and must serve no keys (protocol.md W19). */
    public boolean isClaimedByOtherCluster() {
        return claims.areConclusive();
    }

    /** The nodes of other clusters that this node has heard recently. */
    public List<ForeignNode> foreignNodes() {
        return identityConflicts.foreignNodes();
    }

    /** The processes that have recently used the name of a running node; none if this process is no member. */
    public List<DuplicateNode> duplicateNodes() {
        return bootstrapRecord().isPresent() && !isContested ? identityConflicts.duplicateNodes() : List.of();
    }

    /** Whether the process at this contact lost to another process with the same disk (protocol.md B8). */
    @Override
    public boolean hasLost(Contact contact) {
        return handshake.hasLost(contact);
    }

    /** Whether the version of the process at this contact is too old (protocol.md U4). It counts as heard. */
    @Override
    public boolean rejectsVersionOf(Contact contact) {
        return handshake.versions().rejectsRequestOf(contact);
    }

    /** Names the running nodes whose version is too old, and the ways forward; empty if there are none. */
    public Optional<String> oldPeers() {
        return handshake.versions().oldPeers();
    }

    /** The address at which another node responded; empty if the node is unknown. Takes constant time. */
    public Optional<Contact> contact(Id node) {
        return book.peer(node).map(Peer::contact);
    }

    /** The address of a node, which may be this one; empty if the node is unknown. */
    public Optional<Contact> contactOrOwn(Id node) {
        return node.equals(self.id()) ? Optional.of(self.contact()) : contact(node);
    }

    /** Another node as it is known now; empty if it is unknown. */
    public Optional<Peer> peer(Id node) {
        return book.peer(node);
    }

    /** All other nodes that are known, in the order in which they became known. */
    public List<Peer> peers() {
        return book.peers();
    }

    /** The members of slots that have not responded since this node started, as they were known before. */
    public List<RememberedNode> absentMembers() {
        return absent.all().stream().filter(node -> context.isOtherMember().test(node.contact().id())).toList();
    }

    /** The name of another node, even if it has not responded since this node started. */
    public Optional<String> nameOf(Id node) {
        return peer(node).map(Peer::name).or(() -> absent.all().stream()
                .filter(each -> each.contact().id().equals(node)).map(RememberedNode::name).findFirst());
    }

    /** The contacts of all other nodes that are known and not suspect. */
    public List<Contact> contacts() {
        return book.peers().stream().filter(peer -> !peer.isSuspect()).map(Peer::contact).toList();
    }

    /** Whether a known node is suspect; an unknown one is not. */
    public boolean isSuspect(Id node) {
        return book.peer(node).filter(Peer::isSuspect).isPresent();
    }

    /** Whether another node is in this node's zone; false if either has no zone. */
    public boolean isInOwnZone(Id node) {
        String own = context.profile().zone();
        return own != null && book.peer(node).filter(peer -> own.equals(peer.profile().zone())).isPresent();
    }

    /** The bootstrap record; empty until it is durable on this node. */
    public Optional<BootstrapRecord> bootstrapRecord() {
        return bootstrap.bootstrapRecord();
    }

    /** The routing table: the contacts that this node knows, by distance. */
    public RoutingTable routingTable() {
        return table;
    }

    /** The known contacts nearest to a point, at most {@code limit}, nearest first. */
    public List<Contact> closest(Id target, int limit) {
        return table.closest(target, limit);
    }

    /** The lookups, which find nodes and configurations. */
    public LookupDriver lookups() {
        return lookups;
    }

    /** Looks up a node, which starts handshakes with it and with the unknown nodes near it. */
    public void lookUp(Id node) {
        lookups.closest(node, LookupTrace.NONE, _ -> {});
    }

    /** How much longer a live node may go unheard than in a small cluster, because pings are rationed. */
    public Duration pingDelay() {
        return liveness.delay();
    }

    /** The current moment on both clocks. */
    public Moment now() {
        return context.now();
    }

    /** How far this node's clock is from those of the nodes it knows. */
    public Skew skew() {
        return time.skew();
    }

    /** The cluster time, derived from the clocks of other nodes, including the members of slots. */
    @Override
    public ClusterTime time() {
        return time;
    }

    /** How this node introduces itself at this moment. */
    public Introduction introduction() {
        Introduction own = self.introduction(cluster.id(), state, context.loop().wallTime());
        return (isRestored() ? own.restored() : own).announcing(context.announcement());
    }

    /** Whether the cluster has imported a backup of another cluster (protocol.md R24). */
    public boolean isRestored() {
        return context.metadata().isRestored();
    }

    /** Records that the cluster imports a backup of another cluster, and notifies the other nodes. */
    public void announceRestore(Duration timeout, Consumer<Boolean> done) {
        new RestoreAnnouncement(book, handshake, context, timeout, done).start();
    }

    /** The state of membership, for readiness and operators. */
    public MembershipStatus status() {
        return new MembershipStatus(bootstrap.bootstrapRecord().isPresent(), bootstrap.missing(),
                bootstrap.disagreement().or(join::awaited),
                identityConflicts.nameTaken(), identityConflicts.recent(), skew(), time.isOutOfReach(), paths.narrow());
    }

    /**
     * Returns the bootstrap record, unless this node has bootstrapped by mistake. With a second member, a cluster that
     * exists by mistake would serve keys again (protocol.md W19).
     */
    private void reply(Request.AskBootstrapRecord request, Contact caller, Consumer<Response> reply) {
        if (claims.areConclusive()) {
            reply.accept(new Response.Disagrees("has bootstrapped a cluster of its own by mistake"));
        } else {
            bootstrap.reply(request, caller, reply);
        }
    }

    void introduceEverywhere() {
        contacts().forEach(handshake::initiate);
    }

    private void onHandshake(HandshakeResult result) {
        switch (result) {
            case HandshakeResult.Met met -> onHandshake(met);
            case HandshakeResult.Incoming(Peer peer) -> publishState(peer);
            case HandshakeResult.Refused(Contact by, Disagrees(var cause, var reason)) -> refused(by, cause, reason);
            case HandshakeResult.DuplicateName(String name, Endpoint by) -> identityConflicts.duplicate(name, by);
            case HandshakeResult.OtherCluster(var from, var name, Id theirs) -> {
                heardOtherCluster(from, name, theirs);
                claims.claimIfMember(from);
            }
            case HandshakeResult.Contested(Endpoint by) -> identityConflicts.competitor(by).ifPresent(LOG::warn);
            case HandshakeResult.OldPeersChanged() -> listeners.oldPeersChanged().run();
            case HandshakeResult.Ourselves(Endpoint endpoint) -> join.addOwnEndpoint(endpoint);
        }
    }

    private void onHandshake(HandshakeResult.Met met) {
        Peer peer = met.peer();
        identityConflicts.welcomed(peer.contact().endpoint());
        time.reported(peer.id(), met.wallMillis(), met.roundTrip());
        liveness.onHandshake(peer);
        upkeep.responded(peer.contact());
        join.met(met.asked());
        bootstrap.met(peer);
        if (met.isNews()) {
            publishState(peer);
            join.onPeerResponded();
        }
    }

    private void onLivenessEvent(Liveness.Event event) {
        switch (event) {
            case Liveness.Event.Returned(Peer peer) -> {
                upkeep.responded(peer.contact());
                publishState(peer);
            }
            case Liveness.Event.Silent(Peer peer) -> {
                table.failed(peer.id());
                time.silent(peer.id());
                if (peer.state() == NodeState.SUSPECT) {
                    publishState(peer);
                }
            }
            case Liveness.Event.Responded(Peer peer, Response.Pong pong, Duration roundTrip) -> {
                time.reported(peer.id(), pong, roundTrip);
                if (liveness.isHandshakeDue(peer)) {
                    handshake.initiate(peer.contact());
                }
            }
        }
    }

    private void publishState(Peer peer) {
        LOG.info("peer state changed state={} name={} peer={}", peer.state(), peer.name(), peer.contact());
        listeners.entered().accept(peer);
        events.accept(new NodeEvent.PeerEntered(peer.id(), peer.name(), peer.state()));
    }

    /**
     * Handles the rejection of this node's handshake. An active node keeps its name, unless the node that rejects it
     * has already done so while it was blank.
     */
    private void refused(Contact by, Cause cause, String reason) {
        LOG.debug("handshake rejected by={} reason={}", by, reason);
        if (cause == Cause.DISK_TAKEN) {
            contested(reason);
        } else if (cause == Cause.NAME_TAKEN
                && (state == NodeState.JOINING || identityConflicts.hasRefusedEarlier(by.endpoint()))) {
            identityConflicts.nameTaken(by.endpoint(), reason);
        }
    }

    private void decided(Bootstrap.Decision decision) {
        switch (decision) {
            case Bootstrap.Decision.Adopted(BootstrapRecord bootstrapRecord) -> {
                cluster.joined(bootstrapRecord.clusterId());
                book.peers().forEach(peer -> handshake.learnRestore(peer.introduction()));
                identityConflicts.recheckRefusals().forEach(by -> handshake.initiate(Contact.unidentified(by)));
                LOG.info("cluster identified id={} initial-members={}", bootstrapRecord.clusterId(),
                        bootstrapRecord.members().size());
                plan.differences(bootstrapRecord, self.clusterName()).forEach(LOG::warn);
                events.accept(
                        new NodeEvent.BootstrapAdopted(bootstrapRecord.clusterId(), bootstrapRecord.members().size()));
                listeners.bootstrapped().accept(bootstrapRecord);
                introduceEverywhere();
            }
            case Bootstrap.Decision.Conflict(Id node, BootstrapRecord theirs) ->
                book.peer(node).ifPresent(peer -> heardOtherCluster(peer.contact(), peer.name(), theirs.clusterId()));
        }
    }
}
