import { hexOf } from '#base/bytes.js';
import { bytes, orderFormat, reason } from '#evidence/order-fields.js';
import { accept, refuse } from '../refusals.js';
import { eraseDocument as erase } from '../entries/register.js';
import { orderKind } from './kind.js';

/** Permanently erases a document, or the texts of an entry, on every node. The log keeps only its salted hash, which reveals nothing. */
export const eraseDocument = orderKind(
  orderFormat('eraseDocument', { document: bytes({ length: 32 }), reason }),
  {
    since: 6,
    notes: { document: 'its hash' },
    roles: ['admin', 'security-officer'],
    approval: 'permits',
    outlivesClosing: () => true,
    record: 'documentErased',
    recordFields: (order) => ({ document: order.document, reason: order.reason }),
    apply: (context, { document: hash }, { record }) => {
      const { register } = context.state;
      if (!register.documents.has(hexOf(hash)))
        return refuse('DOCUMENT_UNKNOWN', `no record names the document ${hexOf(hash)}, or it was erased`);
      const leaf = record();
      erase(context, { hash, leaf });
      return accept(leaf);
    },
  },
);
