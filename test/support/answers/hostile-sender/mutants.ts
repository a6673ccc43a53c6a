/**
 * Lists planted bugs by which one verifying interface sorts or merges files differently from the other interfaces. The check in ./check.ts must
 * find each bug.
 */

import type { Alteration } from '../../cluster/builds/altered-build.js';

export interface InterfaceMutant extends Alteration {
  readonly bug: string;
}

const hasBracket = "some((one) => one.kind === 'bracket')";

export const interfaceMutants: readonly InterfaceMutant[] = [
  {
    bug: 'beside a bracket, cert verify takes no answer from an evidence file',
    file: 'cmd/taactl/commands/cert/verify.js',
    find: 'nodeVerifier, now), files, asked)',
    replace: `nodeVerifier, now), files.filter(({ kind }) => kind !== 'evidence' || !files.${hasBracket}), asked)`,
  },
  {
    bug: 'cert verify ends at any file that does not verify',
    file: 'cmd/taactl/commands/cert/verify.js',
    find: 'await show({ run, files, asked, printed, pdf, now }, examination, details)',
    replace:
      'await show({ run, files, asked, printed, pdf, now }, { ...examination, unreplaced: examination.setAside[0] ?? null }, details)',
  },
  {
    bug: 'beside a bracket, the page takes no answer from an evidence file',
    file: 'src/verifier/pages/outcome.js',
    find: 'examineAudits(pools, files, asked)',
    replace: `examineAudits(pools, files.filter(({ kind }) => kind !== 'evidence' || !files.${hasBracket}), asked)`,
  },
  {
    bug: 'the page takes a file for evidence whenever its contents look like that',
    file: 'src/verifier/pages/checking.js',
    find: "file.kind === 'genesis' && isGenesisName(file.name)",
    replace:
      "!['document', 'token', 'unknown'].includes(file.kind) && !/[.](proof|evidence|tokens|doubts|bracket|supplement)$/.test(file.name)",
  },
  {
    bug: 'check skips loose brackets and doubts files',
    file: 'cmd/taactl/commands/check/evidence.js',
    find: 'evidence: files,',
    replace:
      'evidence: Object.assign(files, { add: async (file, zip) => /[.](bracket|doubts)$/.test(file.name) ? null : FileEvidence.prototype.add.call(files, file, zip) }),',
  },
  {
    bug: 'Verifier knows evidence only by its name',
    file: 'src/verifier/entry/document.js',
    find: 'new FileEvidence(pools, undefined, visit.finder)',
    replace: 'Object.assign(new FileEvidence(pools, undefined, visit.finder), { isSigned: () => false })',
  },
  {
    bug: 'a damaged token in a ZIP file counts against any document',
    file: 'src/verifier/documents/check.js',
    find: 'isOnlyChoice || document.isUnread === true',
    replace: 'true',
  },
  {
    bug: 'an answer that can never become final is not overdue',
    file: 'src/evidence/age/overdue.js',
    find: "missing.includes('record')",
    replace: 'false',
  },
  {
    bug: 'an outdated doubts file counts as a lost history',
    file: 'src/evidence/doubts/histories.js',
    find: 'further.length === 0',
    replace: 'true',
  },
];
