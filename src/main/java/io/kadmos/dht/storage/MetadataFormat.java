package io.kadmos.dht.storage;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.RememberedNode;
import io.kadmos.dht.record.Safeguards;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotSpace;

/** Encodes node metadata, without the checksum. A reader passes on the exceptions of the buffer and constructors. */
final class MetadataFormat {

    private static final int DISK_BYTES = 16;
    private static final int MAX_CONTACT_BYTES = Id.BYTES + 1 + 16 + 2;
    private static final int MAX_MEMBER_BYTES = 512;

    private MetadataFormat() {}

    static byte[] number(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    static byte[] disk(DiskId disk) {
        return ByteBuffer.allocate(DISK_BYTES).putLong(disk.high()).putLong(disk.low()).array();
    }

    static DiskId readDisk(ByteBuffer buffer) {
        return new DiskId(buffer.getLong(), buffer.getLong());
    }

    static byte[] bootstrapRecord(BootstrapRecord bootstrapRecord) {
        ByteBuffer buffer = ByteBuffer.allocate(3 + bootstrapRecord.members().size() * (Id.BYTES + DISK_BYTES));
        buffer.put((byte) bootstrapRecord.replicationFactor()).put((byte) bootstrapRecord.slots().bits());
        buffer.put((byte) bootstrapRecord.members().size());
        for (Member member : bootstrapRecord.members()) {
            member.node().writeTo(buffer);
            buffer.put(disk(member.disk()));
        }
        return buffer.array();
    }

    static BootstrapRecord readBootstrapRecord(ByteBuffer buffer) {
        int replicationFactor = buffer.get();
        SlotSpace slots = new SlotSpace(buffer.get());
        int count = buffer.get() & 0xff;
        List<Member> members = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            members.add(new Member(Id.from(buffer), readDisk(buffer)));
        }
        return new BootstrapRecord(members, replicationFactor, slots);
    }

    static byte[] bits(int bits) {
        return ByteBuffer.allocate(Short.BYTES).putShort((short) bits).array();
    }

    static int readBits(ByteBuffer buffer) {
        return Short.toUnsignedInt(buffer.getShort());
    }

    static byte[] slots(Set<Slot> slots) {
        ByteBuffer buffer = ByteBuffer.allocate(slots.size() * Short.BYTES);
        slots.stream().mapToInt(Slot::index).sorted().forEach(index -> buffer.putShort((short) index));
        return buffer.array();
    }

    static Set<Slot> readSlots(ByteBuffer buffer) {
        Set<Slot> slots = new LinkedHashSet<>();
        while (buffer.hasRemaining()) {
            slots.add(new Slot(Short.toUnsignedInt(buffer.getShort())));
        }
        return slots;
    }

    static byte[] contacts(List<Contact> contacts) {
        ByteBuffer buffer = ByteBuffer.allocate(contacts.size() * MAX_CONTACT_BYTES);
        contacts.forEach(contact -> write(contact, buffer));
        return Arrays.copyOf(buffer.array(), buffer.position());
    }

    static List<Contact> readContacts(ByteBuffer buffer) {
        List<Contact> contacts = new ArrayList<>();
        while (buffer.hasRemaining() && contacts.size() < NodeMetadata.MAX_PEERS) {
            contacts.add(readContact(buffer));
        }
        return contacts;
    }

    static byte[] members(List<RememberedNode> members) {
        ByteBuffer buffer = ByteBuffer.allocate(members.size() * MAX_MEMBER_BYTES);
        for (RememberedNode member : members) {
            write(member.release(), write(member.name(), write(member.contact(), buffer)).put(disk(member.disk())))
                    .put(bits(member.safeguards().bits())).putLong(member.lastHeard().toEpochMilli())
                    .put((byte) (member.isMissed() ? 1 : 0));
        }
        return Arrays.copyOf(buffer.array(), buffer.position());
    }

    static List<RememberedNode> readMembers(ByteBuffer buffer) {
        List<RememberedNode> members = new ArrayList<>();
        while (buffer.hasRemaining()) {
            members.add(new RememberedNode(readContact(buffer), readText(buffer), readDisk(buffer), readText(buffer),
                    new Safeguards(readBits(buffer)), Instant.ofEpochMilli(buffer.getLong()), buffer.get() != 0));
        }
        return members;
    }

    private static ByteBuffer write(Contact contact, ByteBuffer buffer) {
        byte[] address = contact.endpoint().address();
        contact.id().writeTo(buffer);
        return buffer.put((byte) address.length).put(address).putShort((short) contact.endpoint().port());
    }

    private static Contact readContact(ByteBuffer buffer) {
        Id id = Id.from(buffer);
        byte[] address = new byte[buffer.get() == 4 ? 4 : 16];
        buffer.get(address);
        return new Contact(id, Endpoint.of(address, buffer.getShort() & 0xffff));
    }

    private static ByteBuffer write(String text, ByteBuffer buffer) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return buffer.put((byte) bytes.length).put(bytes);
    }

    private static String readText(ByteBuffer buffer) {
        return new String(Bytes.read(buffer, Byte.toUnsignedInt(buffer.get())).array(), StandardCharsets.UTF_8);
    }
}
