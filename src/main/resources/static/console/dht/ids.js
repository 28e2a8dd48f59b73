// Arithmetic on 160-bit IDs, which are 40 hexadecimal digits.

const ID_BITS = 160;

export function bitsOf(id) {
  return BigInt(`0x${id}`).toString(2).padStart(ID_BITS, '0');
}

/** The ID that begins with these bits and continues with zeros. */
export function idOf(bits) {
  return hex(BigInt(`0b${bits.padEnd(ID_BITS, '0')}`));
}

/** Kademlia's distance. */
export function xor(one, other) {
  return hex(BigInt(`0x${one}`) ^ BigInt(`0x${other}`));
}

/** The number of leading bits that two IDs have in common. */
export function sharedBits(one, other) {
  return one === other ? ID_BITS : bitsOf(xor(one, other)).indexOf('1');
}

/** An ID or a distance as a fraction of the ID space. */
export function fraction(id) {
  return parseInt(id.slice(0, 12), 16) / 2 ** 48;
}

/** A sorted copy of a list of nodes. */
export function nearestFirst(nodes, target) {
  return nodes.toSorted((a, b) => xor(a.id, target) < xor(b.id, target) ? -1 : 1);
}

function hex(value) {
  return value.toString(16).padStart(ID_BITS / 4, '0');
}
