-- Two transfers lock the same rows in opposite orders.
create table accounts (id text primary key, balance int);
insert into accounts values ('ann', 100), ('bob', 100);

begin; -- T1
begin; -- T2
update accounts set balance = balance - 30 where id = 'ann'; -- T1
update accounts set balance = balance - 50 where id = 'bob'; -- T2
update accounts set balance = balance + 30 where id = 'bob'; -- T1
update accounts set balance = balance + 50 where id = 'ann'; -- T2
commit; -- T1
commit; -- T2

select sum(balance) = 200 from accounts; -- invariant
