/*
 * A PKCS#11 library that is SoftHSM2 with the quirks of other tokens. The variable TOKEN_QUIRKS names them. Each login appends one byte
 * to the file that TOKEN_LOGINS names, if any.
 */

#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

typedef unsigned long ulong;
typedef struct { ulong type; void *value; ulong length; } Attribute;
typedef struct { unsigned char version[2]; ulong (*call[68])(); } FunctionList;

enum { LOGIN = 18, CREATE = 20, DESTROY = 22, GET_ATTRIBUTE = 24, FIND_INIT = 26, FIND = 27, FIND_FINAL = 28, SIGN = 43, GENERATE = 59 };
enum { CKA_CLASS = 0, CKA_PRIVATE = 2, CKA_ID = 0x102, CKA_EXTRACTABLE = 0x162, CKA_EC_PARAMS = 0x180, CKA_EC_POINT = 0x181, CKO_PUBLIC_KEY = 2, CKO_PRIVATE_KEY = 3 };
enum { CKR_GENERAL_ERROR = 5, CKR_DATA_LEN_RANGE = 0x21, CKR_DEVICE_ERROR = 0x30, CKR_TEMPLATE_INCONSISTENT = 0xd1 };

static FunctionList *real, wrapped;

static int has(const char *quirk) {
  const char *quirks = getenv("TOKEN_QUIRKS");
  return quirks != NULL && strstr(quirks, quirk) != NULL;
}

static Attribute *attribute(Attribute *template, ulong count, ulong type) {
  for (ulong i = 0; i < count; i++)
    if (template[i].type == type) return &template[i];
  return NULL;
}

/* An object of this class with this id, or 0. */
static ulong find(ulong session, ulong class, Attribute id) {
  Attribute template[] = {{CKA_CLASS, &class, sizeof class}, id};
  ulong object = 0, count = 0;
  real->call[FIND_INIT](session, template, 2UL);
  real->call[FIND](session, &object, 1UL, &count);
  real->call[FIND_FINAL](session);
  return count == 0 ? 0 : object;
}

static int is(Attribute *template, ulong count, ulong type, char value) {
  Attribute *found = attribute(template, count, type);
  return found != NULL && *(char *)found->value == value;
}

static int refuses(Attribute *template, ulong count) {
  Attribute *curve = attribute(template, count, CKA_EC_PARAMS);
  if (has("curve-by-name") && curve != NULL && curve->length == 5) return 1;
  if (has("public-is-private") && !is(template, count, CKA_PRIVATE, 1)) return 1;
  return has("no-templates");
}

static ulong generate(ulong session, void *mechanism, Attribute *public, ulong publics, Attribute *private, ulong privates, ulong *a, ulong *b) {
  if (refuses(public, publics)) return CKR_TEMPLATE_INCONSISTENT;
  if (has("public-is-public") && is(public, publics, CKA_PRIVATE, 1)) return CKR_TEMPLATE_INCONSISTENT;
  if (has("only-extractable") && is(private, privates, CKA_EXTRACTABLE, 0)) return CKR_TEMPLATE_INCONSISTENT;
  return real->call[GENERATE](session, mechanism, public, publics, private, privates, a, b);
}

static ulong create(ulong session, Attribute *template, ulong count, ulong *object) {
  int is_public = *(ulong *)attribute(template, count, CKA_CLASS)->value == CKO_PUBLIC_KEY;
  if (refuses(template, count)) return CKR_TEMPLATE_INCONSISTENT;
  if (is_public && has("private-first") && !find(session, CKO_PRIVATE_KEY, *attribute(template, count, CKA_ID)))
    return CKR_TEMPLATE_INCONSISTENT;
  return real->call[CREATE](session, template, count, object);
}

static ulong destroy(ulong session, ulong object) {
  if (has("keeps-keys")) return 0;
  char bytes[64];
  Attribute id = {CKA_ID, bytes, sizeof bytes};
  int takes_both = has("destroys-both") && real->call[GET_ATTRIBUTE](session, object, &id, 1UL) == 0;
  ulong result = real->call[DESTROY](session, object);
  if (takes_both) real->call[DESTROY](session, find(session, CKO_PUBLIC_KEY, id));
  return result;
}

static ulong get_attribute(ulong session, ulong object, Attribute *template, ulong count) {
  if (has("unreadable") && template->type == CKA_EC_POINT) return CKR_GENERAL_ERROR;
  ulong result = real->call[GET_ATTRIBUTE](session, object, template, count);
  if (has("stays-extractable") && template->type == CKA_EXTRACTABLE && template->value != NULL) *(char *)template->value = 1;
  return result;
}

/* A YubiHSM 2 signs 3,134 bytes. This limit is lower, so that every command of a node exceeds it without any load. */
static ulong sign(ulong session, void *data, ulong length, void *signature, ulong *signature_length) {
  if (has("short-messages") && length > 512) return CKR_DATA_LEN_RANGE;
  ulong result = real->call[SIGN](session, data, length, signature, signature_length);
  if (has("wrong-signatures") && signature != NULL) *(char *)signature ^= 1;
  return result;
}

static ulong login(ulong session, ulong user, void *pin, ulong length) {
  if (getenv("TOKEN_LOGINS") != NULL) {
    FILE *log = fopen(getenv("TOKEN_LOGINS"), "a");
    fputc('.', log);
    fclose(log);
  }
  if (has("login-fails")) return CKR_DEVICE_ERROR;
  ulong result = real->call[LOGIN](session, user, pin, length);
  return result != 0 && has("vague-login") ? CKR_GENERAL_ERROR : result;
}

ulong C_GetFunctionList(FunctionList **list) {
  if (has("no-functions")) return CKR_GENERAL_ERROR;
  ulong (*get)(FunctionList **) = dlsym(dlopen(SOFTHSM_LIBRARY, RTLD_NOW), "C_GetFunctionList");
  ulong result = get(&real);
  wrapped = *real;
  wrapped.call[LOGIN] = login;
  wrapped.call[CREATE] = create;
  wrapped.call[DESTROY] = destroy;
  wrapped.call[GET_ATTRIBUTE] = get_attribute;
  wrapped.call[SIGN] = sign;
  wrapped.call[GENERATE] = generate;
  *list = &wrapped;
  return result;
}
