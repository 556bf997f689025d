-- T1 adds up two accounts while T2 moves money between them.
create table accounts (id text primary key, balance int);
create table reports (total int);
insert into accounts values ('ann', 100), ('bob', 100);

begin; -- T1
select balance into :ann from accounts where id = 'ann'; -- T1
begin; -- T2
update accounts set balance = balance - 30 where id = 'ann'; -- T2
update accounts set balance = balance + 30 where id = 'bob'; -- T2
commit; -- T2
select balance into :bob from accounts where id = 'bob'; -- T1
insert into reports values (:ann + :bob); commit; -- T1

select total = 200 from reports; -- invariant
