/** Carries the agent's probes to the TSA over HTTP. */

import { fileKinds, readNamedText } from '#platform/files/named-file.js';
import type { ProbeConfig } from '../config.js';
import { AgentError } from '../log.js';
import { Upstream } from '../upstream.js';
import type { ProberPorts } from './ports.js';

/** Names and values in turn. @throws NamedFileError, AgentError */
function readProbeHeaders({ headersFile }: ProbeConfig): readonly string[] {
  if (headersFile === null) return [];
  return readNamedText(headersFile, fileKinds.configuration)
    .split('\n')
    .flatMap((line, index) => {
      if (line.trim() === '') return [];
      const header = /^([\w-]+):\s*([ -~]+)$/.exec(line.trim());
      if (header !== null) return header.slice(1);
      throw new AgentError(
        'CONFIG_INVALID',
        `line ${index + 1} of ${headersFile} is not an HTTP header; write it like "Authorization: Bearer TOKEN"`,
      );
    });
}

/** Connects only with the first probe. @throws NamedFileError, AgentError */
export function probeTransport(config: ProbeConfig): ProberPorts['send'] {
  const caSetting = 'gate.ca, or without a gate in probe.ca';
  const tsa = new Upstream({ ...config, url: new URL(config.tsa), caSetting });
  const headers = ['Content-Type', 'application/timestamp-query', ...readProbeHeaders(config)];
  return (request, done) => tsa.post(config.path, headers, request, done);
}
