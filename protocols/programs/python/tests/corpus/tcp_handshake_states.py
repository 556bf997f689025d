import enum

class F(enum.Flag):
    SYN = 1
    ACK = 2
    FIN = 4

TABLE = {
    ("listen", F.SYN): ("syn_rcvd", F.SYN | F.ACK),
    ("syn_sent", F.SYN | F.ACK): ("open", F.ACK),
    ("syn_rcvd", F.ACK): ("open", None),
    ("open", F.FIN): ("last_ack", F.FIN | F.ACK),
    ("fin_wait", F.FIN | F.ACK): ("time_wait", F.ACK),
    ("last_ack", F.ACK): ("closed", None),
}
states = ["closed", "listen"]
for start, segment in [("syn_sent", F.SYN), ("fin_wait", F.FIN)]:
    states[0], side = start, 1
    while segment:
        print(("client", "server")[side], "gets", segment, end=": ")
        states[side], segment = TABLE[states[side], segment]
        print(states[side].upper())
        side = 1 - side
