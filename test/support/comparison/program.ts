/** Loads the modules that decide verdicts from one built checkout: the working tree, or a release. */

import type * as CryptoModule from '#base/crypto.js';
import type * as BracketModule from '#operations/auditor/evidence/bracket.js';
import type * as SourceModule from '#operations/auditor/evidence/source.js';
import type * as RpcErrorModule from '#platform/wire/rpc-error.js';
import type * as FactsModule from '#reporting/compliance/core/cluster-facts.js';
import type * as SchemesModule from '#reporting/compliance/core/schemes/index.js';
import type * as TableModule from '#reporting/compliance/core/table.js';
import type * as GatherModule from '#reporting/compliance/gather.js';
import type * as DeriveModule from '#reporting/reports/derive.js';
import type * as NamesModule from '#reporting/reports/log-names.js';
import type * as ContextModule from '#reporting/reports/rendering/context.js';
import type * as CsvModule from '#reporting/reports/rendering/csv.js';
import type * as PageModule from '#reporting/reports/rendering/report-page.js';
import type * as FindingsModule from '#reporting/reports/rendering/result/findings.js';
import type * as MessagesModule from '#reporting/reports/rendering/result/messages.js';
import type * as PhrasesModule from '#reporting/reports/rendering/result/phrases.js';
import type * as ScanModule from '#reporting/reports/scan.js';
import type * as MomentModule from '#evidence/moment/index.js';
import type * as ProofModule from '#evidence/proof/file.js';
import type * as PresentModule from '#evidence/age/present.js';
import type * as AnswersModule from '#evidence/messages/answers.js';
import type * as RenderModule from '#evidence/messages/render.js';
import type * as QuestionsModule from '#evidence/proof/questions.js';
import type * as PoolsModule from '#evidence/proof/taa-pools.js';
import { importFrom } from '../cluster/builds/other-builds.js';

export async function loadProgram(checkout: string) {
  const load = <Module>(path: string): Promise<Module> => importFrom<Module>(checkout, `src/${path}.js`);
  return {
    crypto: await load<typeof CryptoModule>('base/crypto'),
    errors: await load<typeof RpcErrorModule>('platform/wire/rpc-error'),
    answers: {
      bracket: await load<typeof BracketModule>('operations/auditor/evidence/bracket'),
      source: await load<typeof SourceModule>('operations/auditor/evidence/source'),
      moment: await load<typeof MomentModule>('evidence/moment/index'),
      present: await load<typeof PresentModule>('evidence/age/present'),
      pools: await load<typeof PoolsModule>('evidence/proof/taa-pools'),
      questions: await load<typeof QuestionsModule>('evidence/proof/questions'),
      render: await load<typeof RenderModule>('evidence/messages/render'),
      words: await load<typeof AnswersModule>('evidence/messages/answers'),
      proof: await load<typeof ProofModule>('evidence/proof/file'),
    },
    reports: {
      scan: await load<typeof ScanModule>('reporting/reports/scan'),
      derive: await load<typeof DeriveModule>('reporting/reports/derive'),
      names: await load<typeof NamesModule>('reporting/reports/log-names'),
      page: await load<typeof PageModule>('reporting/reports/rendering/report-page'),
      csv: await load<typeof CsvModule>('reporting/reports/rendering/csv'),
      messages: await load<typeof MessagesModule>('reporting/reports/rendering/result/messages'),
      context: await load<typeof ContextModule>('reporting/reports/rendering/context'),
      phrases: await load<typeof PhrasesModule>('reporting/reports/rendering/result/phrases'),
      findings: await load<typeof FindingsModule>('reporting/reports/rendering/result/findings'),
    },
    compliance: {
      facts: await load<typeof FactsModule>('reporting/compliance/core/cluster-facts'),
      schemes: await load<typeof SchemesModule>('reporting/compliance/core/schemes/index'),
      table: await load<typeof TableModule>('reporting/compliance/core/table'),
      gather: await load<typeof GatherModule>('reporting/compliance/gather'),
    },
  };
}

export type Program = Awaited<ReturnType<typeof loadProgram>>;

export interface Programs {
  readonly released: Program;
  readonly current: Program;
}
