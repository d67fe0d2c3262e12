"""Measures what rust-analyzer costs from opening a file in a fresh course until its first check has ended. Needs Linux.

Exits with 1 unless serde's derives, go-to-definition and the compiler's diagnostics work.
"""

import argparse
import json
import os
import queue
import shutil
import subprocess
import sys
import tempfile
import threading
import time
from contextlib import suppress
from pathlib import Path
from typing import Any

Json = dict[str, Any]

# Appended to the file. Only an expanded derive has `serialize`, and only the compiler warns about the comparison.
PROBE = """
#[derive(serde::Serialize)]
struct Probe(u8);
fn probe<S: serde::Serializer>(probe: Probe, serializer: S) {
    probe.0 == 1;
    let _ = probe.serialize(serializer);
    use serde::Serialize as _;
}
"""
IDLE_SECONDS = 3


def vscode_settings(root: Path) -> Json:
    """Nests the dotted keys, as the extension does."""
    lines = (root / ".vscode/settings.json").read_text().splitlines()
    flat = json.loads("".join(it for it in lines if not it.lstrip().startswith("//")))
    nested: Json = {}
    for key, value in flat.items():
        *parents, name = key.split(".")
        table = nested
        for parent in parents:
            table = table.setdefault(parent, {})
        table[name] = value
    return dict(nested["rust-analyzer"])


class Server:
    """A running rust-analyzer."""

    def __init__(self, program: str, root: Path) -> None:
        # Neither your own settings nor earlier builds may count.
        env = os.environ | {"XDG_CONFIG_HOME": str(root.parent), "CARGO_TARGET_DIR": str(root / "target")}
        self.process = subprocess.Popen([program], cwd=root, env=env, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.proc = Path(f"/proc/{self.process.pid}")
        self.messages: queue.Queue[Json] = queue.Queue()
        self.diagnostics: dict[str, list[Json]] = {}
        self.seen: set[str] = set()
        self.status: Json = {}
        self.requests = 0
        threading.Thread(target=self.read, daemon=True).start()

    def read(self) -> None:
        assert self.process.stdout
        while header := self.process.stdout.readline():
            self.process.stdout.readline()
            self.messages.put(json.loads(self.process.stdout.read(int(header.split(b":")[1]))))

    def send(self, **message: object) -> None:
        assert self.process.stdin
        body = json.dumps({"jsonrpc": "2.0", **message}).encode()
        self.process.stdin.write(b"Content-Length: %d\r\n\r\n%s" % (len(body), body))
        self.process.stdin.flush()

    def receive(self) -> Json:
        """Handles the next message, if one comes soon."""
        if self.process.poll() is not None:
            sys.exit("rust-analyzer has exited. Run `rustup component add rust-analyzer rust-src`, or use --server.")
        try:
            message = self.messages.get(timeout=0.05)
        except queue.Empty:
            return {}
        method = message.get("method")
        if method == "experimental/serverStatus":
            self.status = message["params"]
        elif method == "textDocument/publishDiagnostics":
            self.diagnostics[message["params"]["uri"]] = message["params"]["diagnostics"]
        elif method and "id" in message:
            self.send(id=message["id"], result=None)
        return message

    def request(self, method: str, **params: object) -> object:
        self.requests += 1
        self.send(id=self.requests, method=method, params=params)
        while True:
            message = self.receive()
            if "method" not in message and message.get("id") == self.requests:
                return message.get("result")

    def cpu(self) -> tuple[float, float]:
        """Seconds used by the server, and by the commands that have ended."""
        fields = (self.proc / "stat").read_text().rpartition(")")[2].split()[11:15]
        seconds = [int(it) / os.sysconf("SC_CLK_TCK") for it in fields]
        return sum(seconds[:2]), sum(seconds[2:])

    def runs_cargo(self) -> bool:
        """Also prints each new cargo command."""
        running = False
        # Threads and processes can end at any moment.
        with suppress(OSError):
            for children in self.proc.glob("task/*/children"):
                for child in children.read_text().split():
                    program, *arguments = Path(f"/proc/{child}/cmdline").read_text().split("\0")
                    if Path(program).name.startswith("cargo"):
                        running = True
                        if child not in self.seen:
                            self.seen.add(child)
                            print("  cargo", *arguments, flush=True)
        return running

    def wait_until_idle(self, step: str) -> None:
        used, since = self.cpu(), time.monotonic()
        while time.monotonic() - since < IDLE_SECONDS:
            self.receive()
            if self.runs_cargo() or not self.status.get("quiescent") or sum(self.cpu()) - sum(used) > 0.05:
                used, since = self.cpu(), time.monotonic()
        print(f"{step}: {sum(used):.1f} s of CPU so far (server {used[0]:.1f}, cargo {used[1]:.1f})", flush=True)


def measure(server: Server, root: Path, file: Path, settings: Json) -> bool:
    """Opens the file, saves it twice, and returns whether everything works."""
    text = file.read_text() + PROBE
    file.write_text(text)
    document = {"uri": file.as_uri()}
    capabilities = {
        "experimental": {"serverStatusNotification": True},
        "workspace": {"didChangeWatchedFiles": {"dynamicRegistration": True}},
    }
    server.request("initialize", rootUri=root.as_uri(), capabilities=capabilities, initializationOptions=settings)
    server.send(method="initialized", params={})
    opened = {**document, "languageId": "rust", "version": 1, "text": text}
    server.send(method="textDocument/didOpen", params={"textDocument": opened})
    server.wait_until_idle("opened")
    server.request("textDocument/semanticTokens/full", textDocument=document)

    def has_definition(word: str) -> bool:
        before = text[: text.rindex(word)].split("\n")
        position = {"line": len(before) - 1, "character": len(before[-1]) + 1}
        return bool(server.request("textDocument/definition", textDocument=document, position=position))

    works = {"go-to-definition": has_definition("Serializer"), "derives": has_definition("serialize(")}
    for step in ["first save", "second save"]:
        file.write_text(text)
        server.send(method="textDocument/didSave", params={"textDocument": document})
        server.wait_until_idle(step)
    diagnostics = server.diagnostics.get(file.as_uri(), [])
    errors = [it["message"] for it in diagnostics if it["severity"] == 1 or "macro" in it.get("code", "")]
    works["the compiler's warning"] = any(it.get("code") == "unused_must_use" for it in diagnostics)
    works[f"no false errors {errors}"] = not errors
    works[f"status {server.status}"] = server.status["health"] == "ok"
    for name, passed in works.items():
        print("ok" if passed else "FAILED", name)
    return all(works.values())


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("file", nargs="?", default="exercises/why-distribute/request-reply/src/lib.rs")
    parser.add_argument("--course", type=Path, default=Path(), help="the folder to copy (default: this one)")
    parser.add_argument("--server", default="rust-analyzer", help="the program to start")
    parser.add_argument("--no-settings", action="store_true", help="send none, which leaves only rust-analyzer.toml")
    arguments = parser.parse_args()
    if not (arguments.course / arguments.file).is_file() or Path(arguments.file).is_absolute():
        parser.error("name a file by its path in the course, and run this in the course's folder or use --course")
    if not shutil.which(arguments.server):
        parser.error("install rust-analyzer, or name it with --server")
    with tempfile.TemporaryDirectory() as scratch:
        root = Path(scratch, "course")
        shutil.copytree(arguments.course, root, ignore=shutil.ignore_patterns(".git", "node_modules", "target"))
        settings = {} if arguments.no_settings else vscode_settings(root)
        server = Server(arguments.server, root)
        try:
            return 0 if measure(server, root, root / arguments.file, settings) else 1
        finally:
            server.process.kill()


if __name__ == "__main__":
    sys.exit(main())
