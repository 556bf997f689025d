import json

values = [None, True, -0.0, 1e22, 2**70, 'a"b', "a\\b", "é\n", (1, [2, {}]), {2: 1, "b": None, "a": [1.5]}, {None: 1}, "\x7f"]
for value in values:
    text = json.dumps(value)
    print(text, json.dumps(value, separators=(",", ":")), repr(json.loads(text)))
print(json.dumps({"b": 1, "a": {"d": 1, "c": 2}}, sort_keys=True), json.dumps({2: 1, 10: 2}, sort_keys=True))
for text in ["[1,]", "[,1]", "[1 2]", '{"a":1,}', '{"a" 1}', "01", "-", "1.", ".5", "1.2.3", "1-2", "1e3", "-0", "[1]x", " [ ] ", '{"a":1,"a":2}', '"\t"', "nul", ""]:
    try:
        print(repr(json.loads(text)))
    except json.JSONDecodeError as error:
        print(repr(text), error.pos)
