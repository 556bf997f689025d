import io
import logging
import sys

stream = io.StringIO()
logging.basicConfig(level=logging.INFO, format="%(asctime)s %(levelname)s %(funcName)s %(message)s", datefmt="%H:%M", stream=stream)
log = logging.getLogger("raft")


def vote():
    log.info("term %d", 3)
    try:
        {}["n2"]
    except KeyError:
        log.exception("no peer")
        log.warning("again", exc_info=True)


vote()
for line in stream.getvalue().splitlines():
    if line[0].isdigit():
        print(line[2], line[6:])
    elif line.startswith("KeyError"):
        print(line)
sys.stderr = io.StringIO()
log.warning("term is", 3)
print(sys.stderr.getvalue().splitlines()[0])
