/**
 * What `taactl drill stop` writes into the log, so that notices and reports can tell its stops from real ones. Apply does not use this file.
 *
 * Before it stops anything, the drill *marks* its register entry: it sets `since`, and lists the device's id after the entry's subscribers.
 * The entry's title names the device too, but a title is a document, which can be erased and which a copy of the log may lack.
 */

/** The reason of every order of the drill. Subscribers read it in either language. Stored logs are recognised by this exact text. */
export const DRILL_REASON = 'This is a drill. これは訓練です。';

export const isDeviceId = (id: string): boolean => /^d-[0-9a-f]{16}$/.test(id);

/** The entry's `subscribers` for a drill with this device. The device of an earlier attempt is dropped. */
export function markedSubscribers(
  listed: readonly string[],
  { subscriber, device }: Readonly<{ subscriber: string; device: string }>,
): readonly string[] {
  const subscribers = new Set([...listed.filter((id) => !isDeviceId(id)), subscriber]);
  return [...subscribers, device];
}
