/** Tells whether a host name or address means this machine (loopback), from its text alone and without DNS. */

/** 127.0.0.0/8, also as an IPv4-mapped IPv6 address in either notation. */
const IPV4 = /^(?:[0:]+:ffff:)?127(?:\.\d{1,3}){3}$|^[0:]+:ffff:7f[\da-f]{2}:[\da-f]{1,4}$/;
/** ::1, with or without its zeros. */
const IPV6 = /^[0:]+:0*1$/;
/** RFC 6761 reserves `localhost` and every name below it. */
const NAME = /^(?:.+\.)?localhost$/;

/** @param host an IP address or a name. Brackets, upper case and a final dot make no difference */
export function isLoopback(host: string): boolean {
  const plain = host.toLowerCase().replaceAll(/^\[|\]$|\.$/g, '');
  return [IPV4, IPV6, NAME].some((pattern) => pattern.test(plain));
}
