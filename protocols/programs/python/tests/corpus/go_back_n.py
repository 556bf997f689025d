WINDOW = 3
LOST = {2, 7}

def make_receiver(out):
    expected = 0
    def on_packet(seq, data):
        nonlocal expected
        if seq == expected:
            out.append(data)
            expected += 1
        return expected
    return on_packet

message, got = "PROTOCOL", []
receive = make_receiver(got)
base = sent = 0
while base < len(message):
    window = range(base, min(base + WINDOW, len(message)))
    for seq in window:
        sent += 1
        if sent not in LOST:
            base = receive(seq, message[seq])
    print(window, "acked up to", base)
print("".join(got), "efficiency", len(message) / sent)
