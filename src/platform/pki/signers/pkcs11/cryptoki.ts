/**
 * The C interface of PKCS#11 (Cryptoki 2.40, with the Edwards curves of 3.0), as far as signing keys need it. This is the only file that
 * uses the FFI library koffi, and only ./signer-process.ts loads this file.
 */

import koffi from 'koffi';

export const CKA = {
  CLASS: 0x0,
  TOKEN: 0x1,
  PRIVATE: 0x2,
  LABEL: 0x3,
  VALUE: 0x11,
  KEY_TYPE: 0x100,
  ID: 0x102,
  SENSITIVE: 0x103,
  DECRYPT: 0x105,
  UNWRAP: 0x107,
  SIGN: 0x108,
  VERIFY: 0x10a,
  DERIVE: 0x10c,
  MODULUS: 0x120,
  PUBLIC_EXPONENT: 0x122,
  EXTRACTABLE: 0x162,
  LOCAL: 0x163,
  NEVER_EXTRACTABLE: 0x164,
  EC_PARAMS: 0x180,
  EC_POINT: 0x181,
  ALWAYS_AUTHENTICATE: 0x202,
} as const;
export const CKO = { CERTIFICATE: 1, PUBLIC_KEY: 2, PRIVATE_KEY: 3 } as const;
export const CKK = { RSA: 0x0, EC: 0x3, EC_EDWARDS: 0x40 } as const;
export const CKU = { USER: 1, CONTEXT_SPECIFIC: 2 } as const;
export const CKM = {
  SHA256_RSA_PKCS: 0x40,
  EC_KEY_PAIR_GEN: 0x1040,
  ECDSA: 0x1041,
  EC_EDWARDS_KEY_PAIR_GEN: 0x1055,
  EDDSA: 0x1057,
} as const;
export const CKF = {
  OS_LOCKING_OK: 0x2,
  RW_SESSION: 0x2,
  SERIAL_SESSION: 0x4,
  LOGIN_REQUIRED: 0x4,
  PROTECTED_AUTHENTICATION_PATH: 0x100,
  TOKEN_INITIALIZED: 0x400,
  USER_PIN_FINAL_TRY: 0x20000,
  USER_PIN_LOCKED: 0x40000,
} as const;

/** The return values that an operator is likely to meet; others are shown as numbers. */
const returnValues: Readonly<Record<number, string>> = {
  0x3: 'CKR_SLOT_ID_INVALID',
  0x5: 'CKR_GENERAL_ERROR',
  0x6: 'CKR_FUNCTION_FAILED',
  0x7: 'CKR_ARGUMENTS_BAD',
  0x10: 'CKR_ATTRIBUTE_READ_ONLY',
  0x11: 'CKR_ATTRIBUTE_SENSITIVE',
  0x12: 'CKR_ATTRIBUTE_TYPE_INVALID',
  0x13: 'CKR_ATTRIBUTE_VALUE_INVALID',
  0x1b: 'CKR_ACTION_PROHIBITED',
  0x21: 'CKR_DATA_LEN_RANGE',
  0x30: 'CKR_DEVICE_ERROR',
  0x31: 'CKR_DEVICE_MEMORY',
  0x32: 'CKR_DEVICE_REMOVED',
  0x54: 'CKR_FUNCTION_NOT_SUPPORTED',
  0x60: 'CKR_KEY_HANDLE_INVALID',
  0x68: 'CKR_KEY_FUNCTION_NOT_PERMITTED',
  0x70: 'CKR_MECHANISM_INVALID',
  0x82: 'CKR_OBJECT_HANDLE_INVALID',
  0xa0: 'CKR_PIN_INCORRECT',
  0xa1: 'CKR_PIN_INVALID',
  0xa2: 'CKR_PIN_LEN_RANGE',
  0xa3: 'CKR_PIN_EXPIRED',
  0xa4: 'CKR_PIN_LOCKED',
  0xb3: 'CKR_SESSION_HANDLE_INVALID',
  0xd0: 'CKR_TEMPLATE_INCOMPLETE',
  0xd1: 'CKR_TEMPLATE_INCONSISTENT',
  0xe0: 'CKR_TOKEN_NOT_PRESENT',
  0xe1: 'CKR_TOKEN_NOT_RECOGNIZED',
  0xe2: 'CKR_TOKEN_WRITE_PROTECTED',
  0x100: 'CKR_USER_ALREADY_LOGGED_IN',
  0x101: 'CKR_USER_NOT_LOGGED_IN',
  0x102: 'CKR_USER_PIN_NOT_INITIALIZED',
  0x140: 'CKR_CURVE_NOT_SUPPORTED',
};

export class CryptokiError extends Error {
  override readonly name = 'CryptokiError';
  readonly returned: string;

  constructor(call: string, value: number) {
    const returned = returnValues[value] ?? `0x${value.toString(16)}`;
    super(`${call} returned ${returned}`);
    this.returned = returned;
  }
}

koffi.struct('Attribute', { type: 'ulong', value: 'void *', length: 'ulong' });
koffi.struct('Mechanism', { type: 'ulong', parameter: 'void *', length: 'ulong' });
koffi.struct('InitializeArguments', {
  mutexes: koffi.array('void *', 4),
  flags: 'ulong',
  reserved: 'void *',
});

/** Each function with its position in CK_FUNCTION_LIST. Libraries need not export any symbol but C_GetFunctionList. */
const functions = {
  C_Initialize: [0, 'InitializeArguments *'],
  C_Finalize: [1, 'void *'],
  C_GetSlotList: [4, 'uint8_t, _Out_ ulong *, _Inout_ ulong *'],
  C_GetTokenInfo: [6, 'ulong, void *'],
  C_OpenSession: [12, 'ulong, ulong, void *, void *, _Out_ ulong *'],
  C_Login: [18, 'ulong, ulong, void *, ulong'],
  C_CreateObject: [20, 'ulong, Attribute *, ulong, _Out_ ulong *'],
  C_DestroyObject: [22, 'ulong, ulong'],
  C_GetAttributeValue: [24, 'ulong, ulong, _Inout_ Attribute *, ulong'],
  C_FindObjectsInit: [26, 'ulong, Attribute *, ulong'],
  C_FindObjects: [27, 'ulong, _Out_ ulong *, ulong, _Out_ ulong *'],
  C_FindObjectsFinal: [28, 'ulong'],
  C_SignInit: [42, 'ulong, Mechanism *, ulong'],
  C_Sign: [43, 'ulong, void *, ulong, void *, _Inout_ ulong *'],
  C_GenerateKeyPair: [
    59,
    'ulong, Mechanism *, Attribute *, ulong, Attribute *, ulong, _Out_ ulong *, _Out_ ulong *',
  ],
} as const;

type FunctionName = keyof typeof functions;
/** A CK_ULONG. koffi gives a bigint for what a number cannot hold, and some libraries use all 64 bits of a handle. */
export type Handle = number | bigint;
export type Template = readonly (readonly [type: number, value: boolean | number | Uint8Array])[];

export interface Slot {
  readonly id: Handle;
  readonly label: string;
  readonly manufacturer: string;
  readonly model: string;
  readonly serial: string;
  readonly flags: number;
}

/** The largest value that is read is a certificate. */
const MAX_ATTRIBUTE_BYTES = 16_384;
/** Room for the signature of an RSA key of 8,192 bits. */
const MAX_SIGNATURE_BYTES = 1024;
const UNREADABLE = ['CKR_ATTRIBUTE_TYPE_INVALID', 'CKR_ATTRIBUTE_SENSITIVE'];

function encodeValue(value: Template[number][1]): Uint8Array {
  if (typeof value === 'boolean') return Uint8Array.of(Number(value));
  if (typeof value !== 'number') return value;
  const bytes = Buffer.alloc(koffi.sizeof('ulong'));
  koffi.encode(bytes, 'ulong', value);
  return bytes;
}

/** The two arguments that a template takes in C: the array and its length. */
const encodeTemplate = (template: Template): readonly unknown[] => [
  template.map(([type, given]) => {
    const value = encodeValue(given);
    return { type, value, length: value.length };
  }),
  template.length,
];

const mechanism = (type: number): unknown => ({ type, parameter: null, length: 0 });
const output = (): [Handle] => [0];

/** One loaded library. Every method throws CryptokiError. */
export class Cryptoki {
  /** Kept, because koffi unloads a library that is garbage. */
  readonly #library: ReturnType<typeof koffi.load>;
  readonly #functions = new Map<string, (...parameters: unknown[]) => Handle>();

  /** @throws Error if the file is not a PKCS#11 library for this machine */
  constructor(path: string) {
    this.#library = koffi.load(path);
    const list: [unknown] = [null];
    const returned = Number(this.#library.func('ulong C_GetFunctionList(_Out_ void **)')(list));
    if (returned !== 0) throw new CryptokiError('C_GetFunctionList', returned);
    for (const [name, [position, parameters]] of Object.entries(functions)) {
      // The list begins with a version, padded to the size of a pointer.
      const address: unknown = koffi.decode(list[0], (position + 1) * koffi.sizeof('void *'), 'void *');
      const prototype = koffi.proto(`ulong (${parameters})`);
      this.#functions.set(name, (...given) => koffi.call(address, prototype, ...given) as Handle);
    }
  }

  #call(name: FunctionName, ...parameters: readonly unknown[]): void {
    const returned = Number(this.#functions.get(name)?.(...parameters));
    if (returned !== 0) throw new CryptokiError(name, returned);
  }

  /** Libraries for network HSMs run threads of their own, and need locks for them. */
  initialize(): void {
    const mutexes = [null, null, null, null];
    this.#call('C_Initialize', { mutexes, flags: CKF.OS_LOCKING_OK, reserved: null });
  }

  finalize(): void {
    this.#call('C_Finalize', null);
  }

  /** The slots that hold an initialised token. */
  slots(): readonly Slot[] {
    const count = output();
    this.#call('C_GetSlotList', 1, null, count);
    const ids = Array.from<unknown, Handle>({ length: Number(count[0]) }, () => 0);
    if (ids.length > 0) this.#call('C_GetSlotList', 1, ids, count);
    return ids
      .slice(0, Number(count[0]))
      .flatMap((id) => this.#slot(id))
      .filter(({ flags }) => (flags & CKF.TOKEN_INITIALIZED) !== 0);
  }

  /** Empty for a token that cannot be read: somebody else's card in a second reader must not hide the right one. */
  #slot(id: Handle): readonly Slot[] {
    const info = Buffer.alloc(256);
    try {
      this.#call('C_GetTokenInfo', id, info);
    } catch {
      return [];
    }
    // CK_TOKEN_INFO begins with four texts, padded with blanks, and the flags.
    const text = (from: number, to: number): string => info.toString('utf8', from, to).replace(/[ \0]+$/, '');
    const flags = Number(koffi.decode(info, 96, 'ulong'));
    return [
      {
        id,
        label: text(0, 32),
        manufacturer: text(32, 64),
        model: text(64, 80),
        serial: text(80, 96),
        flags,
      },
    ];
  }

  openSession(slot: Handle, mayWrite: boolean): Handle {
    const session = output();
    this.#call(
      'C_OpenSession',
      slot,
      CKF.SERIAL_SESSION | (mayWrite ? CKF.RW_SESSION : 0),
      null,
      null,
      session,
    );
    return session[0];
  }

  /** @param pin null: it is typed on the reader's keypad */
  login(session: Handle, user: number, pin: Uint8Array | null): void {
    this.#call('C_Login', session, user, pin, pin?.length ?? 0);
  }

  /** At most two objects, which is enough to tell one from several. */
  find(session: Handle, template: Template): readonly Handle[] {
    const found = [0, 0] as Handle[];
    const count = output();
    this.#call('C_FindObjectsInit', session, ...encodeTemplate(template));
    this.#call('C_FindObjects', session, found, found.length, count);
    this.#call('C_FindObjectsFinal', session);
    return found.slice(0, Number(count[0]));
  }

  /** Null if the object has no such attribute, or does not reveal it. */
  bytes(session: Handle, object: Handle, type: number): Buffer | null {
    // The length first: NSS behind p11-kit gives no value for a buffer that is larger than needed.
    const asked = { type, value: null, length: 0 };
    try {
      this.#call('C_GetAttributeValue', session, object, asked, 1);
      // CK_UNAVAILABLE_INFORMATION is the largest CK_ULONG.
      if (asked.length > MAX_ATTRIBUTE_BYTES) return null;
      const value = Buffer.alloc(asked.length);
      const attribute = { type, value, length: value.length };
      if (value.length > 0) this.#call('C_GetAttributeValue', session, object, attribute, 1);
      return value.subarray(0, attribute.length);
    } catch (error) {
      if (error instanceof CryptokiError && UNREADABLE.includes(error.returned)) return null;
      throw error;
    }
  }

  flag(session: Handle, object: Handle, type: number): boolean | null {
    const value = this.bytes(session, object, type);
    return value === null ? null : value.some((byte) => byte !== 0);
  }

  number(session: Handle, object: Handle, type: number): number | null {
    const value = this.bytes(session, object, type);
    return value === null ? null : Number(koffi.decode(value, 'ulong'));
  }

  create(session: Handle, template: Template): Handle {
    const object = output();
    this.#call('C_CreateObject', session, ...encodeTemplate(template), object);
    return object[0];
  }

  destroy(session: Handle, object: Handle): void {
    this.#call('C_DestroyObject', session, object);
  }

  generateKeyPair(session: Handle, type: number, ofPublic: Template, ofPrivate: Template): void {
    const templates = [...encodeTemplate(ofPublic), ...encodeTemplate(ofPrivate)];
    this.#call('C_GenerateKeyPair', session, mechanism(type), ...templates, output(), output());
  }

  signInit(session: Handle, type: number, key: Handle): void {
    this.#call('C_SignInit', session, mechanism(type), key);
  }

  sign(session: Handle, data: Uint8Array): Buffer {
    const signature = Buffer.alloc(MAX_SIGNATURE_BYTES);
    const length: [Handle] = [signature.length];
    this.#call('C_Sign', session, data, data.length, signature, length);
    return signature.subarray(0, Number(length[0]));
  }
}
