-- Two transfers lock the same rows in opposite orders.
create table accounts (owner text primary key, balance int);
insert into accounts values ('ann', 100), ('bob', 100);

begin; -- T1
begin; -- T2
update accounts set balance = balance - 30 where owner = 'ann'; -- T1
update accounts set balance = balance - 50 where owner = 'bob'; -- T2
update accounts set balance = balance + 30 where owner = 'bob'; -- T1
update accounts set balance = balance + 50 where owner = 'ann'; -- T2
commit; -- T1
commit; -- T2

select sum(balance) = 200 from accounts; -- invariant
