import { CodedError } from '#base/errors.js';

export class SiteError extends CodedError<
  | 'SITE_NOT_PREPARED'
  | 'SITE_STEP_FAILED'
  | 'SITE_OTHER_GENESIS'
  | 'SITE_OTHER_NODE'
  | 'SITE_NOT_RESTORED'
  | 'OFFSITE_FAILED'
  | 'OFFSITE_NOT_NEW'
  | 'OFFSITE_ON_OWN_DISK'
  | 'SAFE_NOT_GIVEN'
  | 'SAFE_NOT_MOUNTED'
  | 'SAFE_NOT_WRITTEN'
  | 'SAFE_NOT_FOUND'
  | 'SAFE_PASSPHRASE_UNFIT'
  | 'SAFE_DAMAGED'
  | 'SAFE_INCOMPLETE'
> {
  override readonly name = 'SiteError';
}
