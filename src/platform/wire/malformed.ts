/** The error for a message that is not valid protobuf, or that has a field outside the range that proto/ states. */
export class MalformedMessage extends Error {
  override readonly name = 'MalformedMessage';
  readonly code = 'MALFORMED_MESSAGE';
  /** The invalid field in dotted protobuf names, e.g. `hello.session`, or the name of a message that cannot be decoded. */
  readonly field: string;

  constructor(field: string, detail: string, options?: ErrorOptions) {
    super(`${field}: ${detail}`, options);
    this.field = field;
  }
}
