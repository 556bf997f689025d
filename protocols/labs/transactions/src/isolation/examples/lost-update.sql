-- Two customers each buy one lamp.
create table stock (item text primary key, units int);
create table orders (customer text);
insert into stock values ('lamp', 10);

begin; -- T1
begin; -- T2
select units into :units from stock; -- T1
select units into :units from stock; -- T2
update stock set units = :units - 1; -- T1
insert into orders values ('ann'); commit; -- T1
update stock set units = :units - 1; -- T2
insert into orders values ('bob'); commit; -- T2

-- invariant
select count(*) into :sold from orders;
select units + :sold = 10 from stock;
