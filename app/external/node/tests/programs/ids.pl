#!/usr/bin/env perl
# Gives ids of its own name and a count. With the argument "same" it leaves out its name.
use strict;
use warnings;
use JSON::PP;

$| = 1;
my ($me, $count) = ('', 0);
while (my $line = <STDIN>) {
    my $message = decode_json($line);
    my $body = $message->{body};
    my %reply = (type => "$body->{type}_ok", in_reply_to => $body->{msg_id});
    if ($body->{type} eq 'init') {
        $me = $body->{node_id};
    } else {
        $count++;
        $reply{id} = @ARGV ? "id-$count" : "$me-$count";
    }
    print encode_json({src => $me, dest => $message->{src}, body => \%reply}), "\n";
}
