;; A node for the unique-ids workload. An ID is the node's name and a counter. The planted bug is that the counter starts from
;; zero again after a crash. Given any argument, the node starts the counter at a random value instead, which fixes the bug.
;;
;; Memory: 0 an iovec, 8 results, 100 strings, 1024 the current line.
(module
  (import "wasi_snapshot_preview1" "fd_read" (func $fd_read (param i32 i32 i32 i32) (result i32)))
  (import "wasi_snapshot_preview1" "fd_write" (func $fd_write (param i32 i32 i32 i32) (result i32)))
  (import "wasi_snapshot_preview1" "args_sizes_get" (func $args_sizes_get (param i32 i32) (result i32)))
  (import "wasi_snapshot_preview1" "random_get" (func $random_get (param i32 i32) (result i32)))
  (memory (export "memory") 1)
  (data (i32.const 100) "\"src\":\"")
  (data (i32.const 120) "\"dest\":\"")
  (data (i32.const 140) "\"type\":\"")
  (data (i32.const 160) "\"msg_id\":")
  (data (i32.const 200) "{\"src\":\"")
  (data (i32.const 230) "\",\"dest\":\"")
  (data (i32.const 260) "\",\"body\":{\"type\":\"")
  (data (i32.const 290) "_ok\",\"in_reply_to\":")
  (data (i32.const 320) ",\"id\":\"")
  (data (i32.const 350) "\"}}\n")
  (data (i32.const 380) "0123456789abcdef")

  (func $read_line
    (local $at i32)
    (local.set $at (i32.const 1023))
    (loop $next
      (i32.store (i32.const 0) (local.tee $at (i32.add (local.get $at) (i32.const 1))))
      (i32.store (i32.const 4) (i32.const 1))
      (drop (call $fd_read (i32.const 0) (i32.const 0) (i32.const 1) (i32.const 8)))
      (br_if $next (i32.ne (i32.load8_u (local.get $at)) (i32.const 10)))))

  (func $print_byte (param $at i32)
    (i32.store (i32.const 0) (local.get $at))
    (drop (call $fd_write (i32.const 1) (i32.const 0) (i32.const 1) (i32.const 8))))

  ;; Prints a null-terminated string.
  (func $print (param $at i32)
    (loop $next
      (call $print_byte (local.get $at))
      (br_if $next (i32.load8_u (local.tee $at (i32.add (local.get $at) (i32.const 1)))))))

  ;; Prints the word that follows a key in the current line. The keys differ in their first four bytes.
  (func $print_field (param $key i32) (param $key_length i32)
    (local $at i32)
    (local.set $at (i32.const 1023))
    (loop $search
      (local.set $at (i32.add (local.get $at) (i32.const 1)))
      (br_if $search (i32.ne (i32.load (local.get $at)) (i32.load (local.get $key)))))
    (local.set $at (i32.add (local.get $at) (local.get $key_length)))
    (loop $next
      (call $print_byte (local.get $at))
      (local.set $at (i32.add (local.get $at) (i32.const 1)))
      ;; Continues from "0" to "z".
      (br_if $next (i32.le_u (i32.sub (i32.load8_u (local.get $at)) (i32.const 48)) (i32.const 74)))))

  ;; Prints hexadecimal digits, the least significant first.
  (func $print_number (param $number i32)
    (loop $next
      (call $print_byte (i32.add (i32.const 380) (i32.and (local.get $number) (i32.const 15))))
      (br_if $next (local.tee $number (i32.shr_u (local.get $number) (i32.const 4))))))

  (func (export "_start")
    (local $counter i32)
    (drop (call $args_sizes_get (i32.const 8) (i32.const 12)))
    (if (i32.gt_u (i32.load (i32.const 8)) (i32.const 1))
      (then
        (drop (call $random_get (i32.const 8) (i32.const 4)))
        (local.set $counter (i32.load (i32.const 8)))))
    (loop $serve
      (call $read_line)
      (call $print (i32.const 200)) (call $print_field (i32.const 120) (i32.const 8))
      (call $print (i32.const 230)) (call $print_field (i32.const 100) (i32.const 7))
      (call $print (i32.const 260)) (call $print_field (i32.const 140) (i32.const 8))
      (call $print (i32.const 290)) (call $print_field (i32.const 160) (i32.const 9))
      (call $print (i32.const 320)) (call $print_field (i32.const 120) (i32.const 8))
      (call $print_number (local.tee $counter (i32.add (local.get $counter) (i32.const 1))))
      (call $print (i32.const 350))
      (br $serve))))
