-- Two guests each book room 7 if it is free.
create table bookings (room int, guest text);

begin; -- T1
begin; -- T2
select count(*) into :taken from bookings where room = 7; -- T1
stop if :taken > 0; -- T1
select count(*) into :taken from bookings where room = 7; -- T2
stop if :taken > 0; -- T2
insert into bookings values (7, 'ann'); -- T1
insert into bookings values (7, 'bob'); -- T2
commit; -- T1
commit; -- T2

select count(*) <= 1 from bookings; -- invariant
