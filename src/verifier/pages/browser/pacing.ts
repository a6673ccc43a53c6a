// Keeps the page responsive during a long check.

const BUSY_MS = 50;
let busyUntil = 0;

/** Lets the browser draw and take clicks, if the script has run for a while. A message does that, because a hidden tab slows its timers. */
export async function pause(): Promise<void> {
  if (performance.now() < busyUntil) return;
  const { port1, port2 } = new MessageChannel();
  await new Promise((resolve) => {
    port1.onmessage = resolve;
    port2.postMessage(null);
  });
  port1.close();
  busyUntil = performance.now() + BUSY_MS;
}
