/**
 * Limits the messages that arrive in one chunk of data. grpc-js (pinned to 1.14.7) splits a chunk and decompresses its messages before our
 * code sees the first one: 16 KB could keep a node busy for a tenth of a second. So compressed messages, and too many at once, are refused
 * here, through a private field of grpc-js. If that field changes, this file has no effect, and
 * test/quick/rpc/peers/received-messages.test.ts fails.
 */

interface Decoding {
  readonly decoder?: { write: (data: Buffer) => readonly Buffer[] };
}

/** Our own programs send a few, and never compress. */
const MAX_MESSAGES_PER_CHUNK = 64;

/** @param call as passed to an interceptor. If it breaks the limits, it ends with RESOURCE_EXHAUSTED */
export function limitReceived(call: object): void {
  const { decoder } = call as Decoding;
  if (decoder === undefined) return;
  const write = decoder.write.bind(decoder);
  decoder.write = (data) => {
    const messages = write(data);
    if (messages.length > MAX_MESSAGES_PER_CHUNK) throw new Error(`${messages.length} messages at once`);
    // The first octet of each says whether it is compressed.
    if (messages.some((message) => message[0] !== 0))
      throw new Error('a compressed message: send it as it is');
    return messages;
  };
}
