"""Shell scripts that install, break and query `app`, a small web server that tests use as a clustered service."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Literal

from lab.app import program

Behaviour = Literal["slow-start", "slow-stop", "hang", "crash-once", "crash-loop", "never-ready", "failing-start"]

FAULTS = program.FAULTS
PORT = program.PORT
CHECK = {"type": "http", "url": f"http://127.0.0.1:{PORT}/"}
# Two dependent services: the unit `shop` runs the test web server, which exits unless the unit `db` is ready. Neither
# unit notifies systemd when it is ready.
WITH_DATABASE = [{"name": name, "unit": name} for name in ("db", "shop")]
INSTALL = f"""
cat >/usr/local/lib/app.py <<'END'
{Path(program.__file__).read_text(encoding="utf-8")}
END
echo valid >/etc/app.conf
cat >/etc/systemd/system/app.service <<END
[Service]
Type=notify
ExecStartPre=/usr/bin/grep -qx valid /etc/app.conf
ExecStartPre=/usr/bin/test ! -e {FAULTS}/failing-start
ExecStart=/usr/bin/python3 -IS /usr/local/lib/app.py
Restart=always
RestartSec=5
TimeoutStartSec=25
END
cat >/etc/systemd/system/db.service <<END
[Service]
RuntimeDirectory=db
ExecStart=/bin/sh -c 'sleep 2; touch /run/db/ready; exec sleep infinity'
END
cat >/etc/systemd/system/shop.service <<END
[Service]
ExecStart=/bin/sh -c 'test -e /run/db/ready && exec /usr/bin/python3 -IS /usr/local/lib/app.py'
Restart=always
RestartSec=1
END
systemctl daemon-reload
"""
MEND = f"rm -rf {FAULTS}"
CRASH = "{ pkill -KILL -f '^/usr/bin/python3 -IS /usr/local/lib/app.py' || test $? = 1; }"
ASK = f"timeout 1 bash -c 'exec 3<>/dev/tcp/127.0.0.1/{PORT} && echo >&3 && tail -n 1 <&3'"
# Default seconds for each simulated misbehaviour: the duration of a slow start or stop, or the time from a start until
# the server hangs or crashes.
_SECONDS: Mapping[Behaviour, int] = {"slow-start": 15, "slow-stop": 15, "hang": 5, "crash-loop": 1}


def behave(behaviour: Behaviour, seconds: int = 0) -> str:
    """Return a shell script that makes the test server misbehave in this way, until a reboot or the script MEND."""
    if behaviour == "crash-once":
        return CRASH
    script = f"mkdir -p {FAULTS} && echo {seconds or _SECONDS.get(behaviour, 0)} >{FAULTS}/{behaviour}"
    return f"{script} && {CRASH}" if behaviour in ("never-ready", "failing-start") else script
