package io.kadmos.dht.rpc;

import java.util.HashSet;
import java.util.Set;

import io.kadmos.dht.channel.SenderInstance;
import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Id;

/** The peers of an RPC endpoint without membership. Every process is admitted until a test displaces it. */
public final class AdmittedPeers implements Rpc.Peers, Rpc.Readings {

    private final Set<Contact> displaced = new HashSet<>();

    void displace(Contact loser) {
        displaced.add(loser);
    }

    @Override
    public SenderTrust standing(SenderInstance sender) {
        return SenderTrust.SAME_CLUSTER;
    }

    @Override
    public void heardOtherCluster(Contact from, String name, Id cluster) {}

    @Override
    public void pingedByOtherCluster(Id node, Id cluster) {}

    @Override
    public boolean hasLost(Contact contact) {
        return displaced.contains(contact);
    }

    @Override
    public boolean rejectsVersionOf(Contact contact) {
        return false;
    }

    @Override
    public void challenge(Contact peer) {}

    @Override
    public Rpc.Readings time() {
        return this;
    }

    @Override
    public void taken(Id node) {}

    @Override
    public void outrun(Id node) {}

    @Override
    public void refused(Id node, long reading) {}
}
