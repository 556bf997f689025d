-- Type statements in the picture, or add lines such as
--   begin; -- T1
create table accounts (owner text primary key, balance int);
insert into accounts values ('ann', 100), ('bob', 100);
