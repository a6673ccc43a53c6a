import type { Scheme } from '../scheme.js';
import { etsi319421 } from './etsi-319-421.js';
import { japanTaa } from './japan-taa.js';

export const schemes = { 'japan-taa': japanTaa, 'etsi-319-421': etsi319421 } as const satisfies Record<
  string,
  Scheme
>;

export type SchemeName = keyof typeof schemes;
export const schemeNames = Object.keys(schemes) as readonly SchemeName[];
