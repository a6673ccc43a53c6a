/** Builds a minimal response to an NTP request, for tests of the kernel's time stamps on packets. */

/** The answer returns the request's nonce. Its last 16 bytes are free for the test. */
export function echoOf(request: Buffer): Buffer {
  const answer = Buffer.alloc(48);
  answer[0] = 0x24;
  request.copy(answer, 24, 40, 48);
  return answer;
}
