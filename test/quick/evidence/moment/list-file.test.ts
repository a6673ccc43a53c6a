/** Tests that the records in a list file must belong to the device that the file names, because that name is not signed. */

import test from 'ava';
import { nodeVerifier } from '#base/crypto.js';
import { decodeTokenListsFile, verifyTokenLists } from '#evidence/moment/list-file.js';
import { RecordingScene } from '../../../support/evidence/stories/recording-stories.js';

test('a list file is refused if it holds the token list of another device', async (t) => {
  const scene = new RecordingScene();
  const partner = scene.partner();
  const [bytes = new Uint8Array(0)] = await scene.recorded().lists([scene.tsa]);
  const verifiedAs = (device: string) =>
    verifyTokenLists({ ...decodeTokenListsFile(bytes), device }, scene.tsa.trust, nodeVerifier);
  t.like(verifiedAs(scene.device), { ok: true, lists: [{ device: scene.device }] });
  t.like(verifiedAs(partner.device), { ok: false, codes: ['OTHER_RECORDS'] });
});
