-- A doctor may leave if another stays on call.
create table doctors (name text primary key, on_call boolean);
insert into doctors values ('ann', true), ('bob', true);

begin; -- T1
begin; -- T2
select count(*) into :present from doctors where on_call; -- T1
stop if :present < 2; -- T1
select count(*) into :present from doctors where on_call; -- T2
stop if :present < 2; -- T2
update doctors set on_call = false where name = 'ann'; -- T1
update doctors set on_call = false where name = 'bob'; -- T2
commit; -- T1
commit; -- T2

select count(*) >= 1 from doctors where on_call; -- invariant
