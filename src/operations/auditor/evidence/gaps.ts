/** Tells the errors that mean "the log has no evidence for this token" from those that end a run of `taactl check`. */

import { JudgeNotReady } from '#evidence/answer/judge-not-ready.js';
import { nextStep } from '#evidence/answer/reason.js';
import { bilingual, joinClauses, type Bilingual } from '#evidence/answer/text.js';
import { indexProgressIn } from '#platform/wire/missing-history.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { CliError } from '../../cluster-client/errors.js';
import { SearchCutShort } from './device-search.js';

const checkAgainLater = nextStep('check again later', '後でもう一度検証してください', 'wait');

/** Null unless the error concerns only this token, so that the run can go on. */
export function reasonOfGap(error: unknown): Bilingual | null {
  if (error instanceof RpcError && error.reason === 'NOT_FOUND')
    return bilingual('the log holds no audit around that time', 'その時点の前後の時刻監査がログにありません');
  if (error instanceof RpcError && error.reason === 'NOT_YET_PUBLISHED')
    return joinClauses(
      bilingual(
        'no checkpoint covers its audits yet',
        '時刻監査の記録を含むチェックポイントがまだありません',
      ),
      checkAgainLater,
    );
  if (error instanceof SearchCutShort)
    return joinClauses(
      bilingual('the search for its audits ended at its limit', '時刻監査の検索が上限に達しました'),
      nextStep(
        'check the token against an archive with --data-dir',
        '--data-dir でアーカイブを指定して確認してください',
        'askForProof',
      ),
    );
  if (error instanceof CliError && error.code === 'USAGE')
    return joinClauses(
      bilingual('several devices had this unit', 'このユニットは複数の機器に登録されていました'),
      nextStep(
        'ask about one device with taactl cert get DEVICE --token FILE',
        'taactl cert get DEVICE --token FILE で機器を指定してください',
        'askForProof',
      ),
    );
  return null;
}

/** @param refusal of nodes that are still building their index */
export function needsIndex(refusal: RpcError): JudgeNotReady {
  const progress = indexProgressIn(refusal);
  const [en, ja] =
    progress === null
      ? [refusal.detail, refusal.detail]
      : [
          `${progress.read} of ${progress.size} records are read`,
          `${progress.size} 件中 ${progress.read} 件を読み込み済み`,
        ];
  const reason = bilingual(
    `this stamp needs the index of the log, which the nodes are still building (${en})`,
    `このタイムスタンプの判定には、ノードが作成中のログの索引が必要です（${ja}）`,
  );
  return new JudgeNotReady(joinClauses(reason, checkAgainLater), { cause: refusal });
}
