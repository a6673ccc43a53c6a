/** `taactl doctor`: runs all health checks of the nodes, and can write a diagnostic file for remote support. */

import { supportBundle } from '#operations/operator/doctor/bundle.js';
import { dismissFindings } from '#operations/operator/doctor/dismiss.js';
import { summarise } from '#operations/operator/doctor/summary.js';
import { valuesOf } from '#operations/operator/doctor/findings.js';
import { observe } from '#operations/operator/doctor/observe.js';
import { refuseExisting, writeTogether } from '#operations/operator/new-files.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { languageOption, terminalLanguage } from '../../cli/language.js';
import { command } from '../../cli/options.js';
import { print, withConnection } from '../../cli/settings.js';
import { messages } from './messages.js';
import { explainNoAnswer, isNoAnswer } from './no-answer.js';
import { doctorExitCode, doctorJson, troubledTsasJson } from './result.js';
import { doctorText } from './text.js';
import { jsonOf } from '../../cli/answers.js';

const READ_JOURNALS =
  'If no node answers, read journalctl -u taad -g FATAL at each site: one bug can end them all (docs/guides/recovery.md#every-node-crashes)';

/** This is no finding, because discovering the nodes or checking their genesis fails before any diagnosis. */
function pointToJournals(error: unknown): never {
  if (!isNoAnswer(error)) throw error;
  const detail = error.detail.slice(0, 400).replace(/\.$/, '');
  throw new RpcError(error.reason, `${detail}. ${READ_JOURNALS}`, { cause: error });
}

export const doctorCommand = command(
  'doctor',
  {
    summary: 'Check links, clocks, signers, disks, backups and versions',
    examples: [
      'taactl doctor',
      'taactl doctor --language ja',
      'taactl doctor --bundle findings.json',
      "taactl doctor --dismiss MEMBER_SUSPECT --reason 'the snapshot was a test'",
    ],
  },
  (sub) =>
    sub
      .option('bundle', {
        type: 'string',
        requiresArg: true,
        describe:
          'also write this new file for a remote helper; it holds no secrets and no data of subscribers',
      })
      .option('dismiss', {
        type: 'string',
        requiresArg: true,
        implies: 'reason',
        describe: 'first end the findings with this code that wait for a person, at every node',
      })
      .option('reason', {
        type: 'string',
        requiresArg: true,
        implies: 'dismiss',
        describe: 'why the findings are dismissed, for the record',
      })
      .option('language', languageOption('language of the table and the findings')),
  (flags, session) => {
    const language = terminalLanguage(flags, session);
    return withConnection(flags, session, async ({ connection }) => {
      const { bundle = null, dismiss = null, reason = '' } = flags;
      if (bundle !== null) refuseExisting([bundle]);
      const dismissed = dismiss === null ? [] : await dismissFindings(connection, dismiss, reason);
      const observations = await observe(connection);
      const { statuses } = observations;
      const summary = summarise(observations);
      const { findings } = summary;
      if (bundle !== null) {
        const contents = {
          v: 1,
          written: new Date().toISOString(),
          ...supportBundle(observations, findings),
        };
        writeTogether([{ file: bundle, contents: `${JSON.stringify(jsonOf(contents), null, 2)}\n` }]);
      }
      const document = {
        cluster: connection.cluster,
        ...doctorJson(findings),
        tsas: troubledTsasJson(summary.troubles),
        bundle,
        ...(dismiss === null ? {} : { dismissed: [...dismissed] }),
      };
      const head = dismiss === null ? '' : `${messages[language].dismissed(dismiss, dismissed)}\n\n`;
      const style = { isWide: flags.output === 'wide', language };
      print(session, flags, document, () => head + doctorText(observations, summary, style));
      // If no node has answered, the error decides the exit code, as with every other command.
      const [first] = statuses;
      if (valuesOf(statuses).length === 0 && first !== undefined && 'error' in first) throw first.error;
      session.exitCode = doctorExitCode(findings);
    })
      .catch((error: unknown) => explainNoAnswer(error, session, language))
      .catch(pointToJournals);
  },
);
