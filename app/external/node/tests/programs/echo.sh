#!/usr/bin/env bash
# Says what it is told. Of JSON it only knows where the pieces stand that it needs.
while read -r line; do
  [[ $line =~ \"src\":\"([^\"]*)\" ]] && src=${BASH_REMATCH[1]}
  [[ $line =~ \"msg_id\":([0-9]+) ]] && id=${BASH_REMATCH[1]}
  if [[ $line == *'"type":"init"'* ]]; then
    [[ $line =~ \"node_id\":\"([^\"]*)\" ]] && me=${BASH_REMATCH[1]}
    echo "I am $me" >&2
    body="\"type\":\"init_ok\""
  else
    [[ $line =~ \"echo\":(\"[^\"]*\") ]] && words=${BASH_REMATCH[1]}
    body="\"type\":\"echo_ok\",\"echo\":$words"
  fi
  printf '{"src":"%s","dest":"%s","body":{%s,"in_reply_to":%s}}\n' "$me" "$src" "$body" "$id"
done
