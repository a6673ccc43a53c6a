import { sha256 } from '#base/crypto.js';
import { parseCircularT } from '#base/time/circular-t.js';
import { orderFormat } from '#evidence/order-fields.js';
import { posixOfMjd } from '#base/time/transfer-text.js';
import { fileRulesOf, latin1, refuseUnreadable } from '../file-rules.js';
import { accept } from '../refusals.js';
import { markReportsAffected } from '../subscribers/reports.js';
import { details } from './fields.js';
import { orderKind } from './kind.js';

/** UTC − UTC(NICT) as the BIPM published it afterwards. The detached body: its Circular T. */
export const importCircularT = orderKind(orderFormat('importCircularT', { details }), {
  notes: { details: 'a BIPM Circular T' },
  roles: ['admin', 'operator'],
  approval: 'routine',
  record: 'circularT',
  recordFields: (order) => ({ details: order.details }),
  details: (order) => order.details,
  apply: (context, _order, { body, record }) =>
    refuseUnreadable(() => {
      const rules = fileRulesOf(context.state.version);
      const { number, values, uA, uB, u, taiMinusUtc } = parseCircularT(latin1(body), 'NICT', rules);
      const leaf = record({
        number,
        laboratory: 'NICT',
        values: values.map(({ mjd, utcMinusUtcKPs }) => ({ mjd, utcMinusUtcKPs })),
        uncertainty: { uA, uB, u },
        taiMinusUtc: taiMinusUtc.map(({ from, seconds }) => ({ from, seconds })),
        digest: sha256(body),
      });
      for (const { mjd } of values)
        markReportsAffected(context, leaf, { subscriber: '', from: posixOfMjd(mjd), to: posixOfMjd(mjd) });
      return accept(leaf);
    }),
});
