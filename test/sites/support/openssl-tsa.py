"""A TSA as a subscriber may run it: `openssl ts` behind HTTP on loopback. It signs with unit.crt and unit.key of its directory."""

import subprocess
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

Path("tsa.cnf").write_text("""
[tsa]
default_tsa = unit
[unit]
serial = serial
signer_cert = unit.crt
signer_key = unit.key
signer_digest = sha256
default_policy = 2.999.1
digests = sha256, sha384, sha512
accuracy = secs:1
ess_cert_id_alg = sha256
""")


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        query = self.rfile.read(int(self.headers["Content-Length"]))
        command = ["openssl", "ts", "-reply", "-config", "tsa.cnf", "-queryfile", "/dev/stdin"]
        reply = subprocess.run(command, input=query, stdout=subprocess.PIPE, check=True).stdout
        self.send_response(200)
        self.send_header("Content-Type", "application/timestamp-reply")
        self.send_header("Content-Length", str(len(reply)))
        self.end_headers()
        self.wfile.write(reply)


HTTPServer(("127.0.0.1", 8080), Handler).serve_forever()
