/** The part of protobuf's wire format that is needed for the head of etcd's log on a host. */

/** A field's value: a number, or the bytes of a text or message. */
type Field = bigint | Buffer;

/** The last value of every field, by field number. */
export function decode(message: Buffer): Map<number, Field> {
  const fields = new Map<number, Field>();
  let at = 0;
  const varint = (): bigint => {
    let value = 0n;
    for (let shift = 0n; ; shift += 7n) {
      const byte = message[at++];
      if (byte === undefined) throw new Error("an etcd message ends in the middle of a number");
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return value;
    }
  };
  const bytes = (length: number): Buffer => {
    if (at + length > message.length) throw new Error("an etcd message ends in the middle of a field");
    at += length;
    return message.subarray(at - length, at);
  };
  while (at < message.length) {
    const tag = varint();
    const read: Record<number, () => Field> = {
      0: varint,
      1: () => bytes(8),
      2: () => bytes(Number(varint())),
      5: () => bytes(4),
    };
    const field = read[Number(tag & 7n)];
    if (!field) throw new Error(`an etcd message has a field of the unknown kind ${tag & 7n}`);
    fields.set(Number(tag >> 3n), field());
  }
  return fields;
}
