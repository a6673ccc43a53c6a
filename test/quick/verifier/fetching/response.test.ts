/** Tests that a download of evidence is aborted if it stalls, but not merely because it takes long. */

import { mock } from 'node:test';
import test from 'ava';
import { DownloadError } from '#verifier/fetching/faults.js';
import { readResponse } from '#verifier/fetching/response.js';

/** Each part of the body arrives 10 s after the last, by the timers of the reader. */
function slowDownload(parts: number, bytesOfPart: number) {
  const timers = mock.timers;
  timers.enable({ apis: ['setInterval'] });
  let sent = 0;
  const pull = async (stream: ReadableStreamDefaultController<Uint8Array>): Promise<void> => {
    await new Promise(setImmediate);
    for (let second = 0; second < 10; second++) timers.tick(1_000);
    if (sent++ < parts) stream.enqueue(new Uint8Array(bytesOfPart));
    else stream.close();
  };
  return readResponse('tsa.evidence', new Response(new ReadableStream({ pull }))).finally(() =>
    timers.reset(),
  );
}

test.serial('a download of five minutes ends well, and one that trickles ends after 15 s', async (t) => {
  t.is((await slowDownload(30, 20_000)).bytes.length, 600_000);
  const error = await t.throwsAsync(slowDownload(30, 100), { instanceOf: DownloadError });
  t.is(error.fault.cause, 'interrupted');
});
