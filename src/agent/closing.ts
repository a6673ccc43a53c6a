/**
 * Implements `taa-agent close`, which tells the TSA to stop issuing after the agent has ended: for example, it updates the status file and
 * runs the operator's stop command. The configuration may have been edited or broken since the agent started, so each start saves the
 * settings of these *outputs* in `outputs.json`.
 */

import { statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import { DEFAULT_DIRECTORY, readAgentConfig, type AgentConfig, type OutputsConfig } from './config.js';
import { AgentError, errorText, type Log } from './log.js';
import { closeOutputs } from './outputs/index.js';

const NOTE = 'outputs.json';

/** To be called before any output opens. @throws AgentError */
export async function noteOutputs(config: AgentConfig): Promise<void> {
  const file = join(config.directory, NOTE);
  await writeFileAtomically(file, Buffer.from(noteOf(config))).catch((cause: unknown) => {
    throw new AgentError('STORE_UNUSABLE', `${file} cannot be written: ${errorText(cause)}`, { cause });
  });
}

/**
 * Closes the outputs of the last start, and those of the configuration if they differ.
 * @param file and `directory` as for `readAgentConfig`
 * @returns whether all were closed
 * @throws what is wrong with the configuration, after the outputs of the last start are closed
 */
export async function closeAfterEnd(
  file: string | null,
  directory: string | undefined,
  log: Log,
): Promise<boolean> {
  let config: AgentConfig;
  try {
    config = readAgentConfig(file, directory);
  } catch (error) {
    const noted = notedOutputs(directory ?? DEFAULT_DIRECTORY, log);
    if (noted !== null) await closeOutputs(noted, log);
    throw error;
  }
  const noted = notedOutputs(config.directory, log);
  const isFormerClosed =
    noted === null || noteOf(noted) === noteOf(config) || (await closeOutputs(noted, log));
  return (await closeOutputs(config, log)) && isFormerClosed;
}

function noteOf({ commands, signServer, statusFile }: OutputsConfig): string {
  const absolute = (path: string | null | undefined): string | undefined =>
    typeof path === 'string' ? resolve(path) : undefined;
  const note = {
    ...(commands && { onClose: commands.close, commandTimeout: commands.timeoutMs / 1000 }),
    ...(signServer && {
      signServer: {
        url: signServer.url,
        worker: signServer.worker,
        certificate: absolute(signServer.tls?.certificate),
        key: absolute(signServer.tls?.key),
        ca: absolute(signServer.ca),
      },
    }),
    statusFile: absolute(statusFile),
  };
  return `${JSON.stringify(note)}\n`;
}

/** Null if no agent has run in the directory under this account. Otherwise root would run any command that the agent's account writes. */
function notedOutputs(directory: string, log: Log): OutputsConfig | null {
  const file = join(directory, NOTE);
  try {
    const ownerOf = (path: string): number | undefined => statSync(path, { throwIfNoEntry: false })?.uid;
    const own = process.getuid?.();
    // The owner of the directory could replace the file after this check.
    const isOwn = ownerOf(file) === own && [own, 0].includes(ownerOf(directory));
    return isOwn ? readAgentConfig(file) : null;
  } catch (error) {
    const message = `the outputs of the last start are not known: ${errorText(error)}`;
    log({ severity: 'alarm', code: 'OUTPUT_FAILED', message });
    return null;
  }
}
