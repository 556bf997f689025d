import struct
import zlib
from itertools import cycle

def frame(bit, data):
    body = bytes([bit]) + data
    return bytearray(struct.pack("!I", zlib.crc32(body)) + body)

class Receiver:
    expected, data = 0, b""

    def on_frame(self, raw):
        crc, bit = struct.unpack("!IB", raw[:5])
        if crc == zlib.crc32(raw[4:]) and bit == self.expected:
            self.data += raw[5:]
            self.expected ^= 1
        return self.expected ^ 1

rx, weather = Receiver(), cycle(["ok", "noise", "ack lost", "ok"])
for i, chunk in enumerate([b"net", b"wor", b"ks"]):
    for fate in weather:
        raw = frame(i % 2, chunk)
        if fate == "noise":
            raw[-1] ^= 0xFF
        print(raw.hex(), fate)
        if rx.on_frame(raw) == i % 2 and fate != "ack lost":
            break
print(rx.data)
