-- T1 and T2 change a row while T3 reads it.
create table accounts (owner text primary key, balance int);
insert into accounts values ('ann', 100);

begin; -- T1
select balance into :old from accounts for update; -- T1
update accounts set balance = balance + 10; -- T2
update accounts set balance = :old - 30; -- T1
select balance from accounts; -- T3
commit; -- T1
