// The part of a TSA that the SDK governs: it issues a token only while the interlock is open, and with the distributed time.
import { connect, enrolledOptions, formatUtcOf, InterlockClosedError } from 'taa/sdk';

/** @typedef {import('taa/sdk').TsaClient} TsaClient */

/**
 * The statuses are those of RFC 3161. Keep `device` and `sequence` with the token, because they name its evidence.
 * @typedef {{ status: 'granted', token: string, device: string, sequence: number }} Granted
 * @typedef {{ status: 'timeNotAvailable', code: string }} Rejected
 */

/** @param {string} directory where joining has put the TSA's key and the TAA's addresses */
export function connectTsa(directory) {
  const client = connect({ ...enrolledOptions(directory), store: `${directory}/store` });
  client.on('error', (error) => console.error(error.message));
  client.on('stop', (stop) => console.error(stop === null ? 'stop released' : `stopped: ${stop.reason}`));
  return client;
}

/**
 * Replace this with your own encoding of a TSTInfo, and with your HSM.
 * @param {string} imprint
 * @param {string} genTime
 */
const signToken = (imprint, genTime) => Promise.resolve(`${imprint} at ${genTime}`);

/**
 * @param {TsaClient} client
 * @param {string} imprint
 * @returns {Promise<Granted | Rejected>}
 */
export async function stamp(client, imprint, sign = signToken) {
  try {
    const { device, sequence } = client.assertMayIssue();
    const time = client.now();
    if (time.state === 'unsynchronised' || time.leap === 'doubtful')
      return { status: 'timeNotAvailable', code: 'TIME_UNKNOWN' };
    const token = await sign(imprint, formatUtcOf(time));
    // Signing takes time, in which the interlock may have closed.
    client.assertMayIssue();
    return { status: 'granted', token, device, sequence };
  } catch (error) {
    if (!(error instanceof InterlockClosedError)) throw error;
    return { status: 'timeNotAvailable', code: error.code };
  }
}
