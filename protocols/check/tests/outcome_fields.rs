//! No reader ignores a field that may decide an operation's outcome.

use check::read::{HistoryReadOptions, ReadError, read_history_from_bytes};

/// A successful write in each format, with `@` where a further field can go.
const JSON_WRITES: [&str; 9] = [
    r#"{"process":0,"type":"ok","f":"write","value":7,@}"#,
    r#"{"process":0,"type":"ok","f":"put","key":"x","value":7,"meta":[{@}]}"#,
    r#"{"process":0,"type":"ok","f":"txn","value":[["w","x",7]],@}"#,
    r#"{"Input":{"Op":1,"Key":"x","Value":"a"},"Call":1,"Output":{@},"Return":2}"#,
    r#"{"Input":{"Op":1,"Key":"x","Value":"a"},"Call":1,"Return":2,@}"#,
    r#"{"Input":{"Op":1,"Key":"x","Value":"a"},"Call":1,"Return":2,"Metadata":{@}}"#,
    r#"[[{"events":[["w",0,7]],"committed":true,@}]]"#,
    r#"[[{"events":[{"Write":{"variable":0,"version":7,@}}]}]]"#,
    r#"[[{"events":[{"Write":{"variable":0,"version":7},@}]}]]"#,
];
const EDN_WRITES: [&str; 3] = [
    "{:process 0 :type :ok :f :write :value 7 @}",
    "{:process 0 :type :ok :f :put :key \"x\" :value 7 @}",
    "0 :ok :write 7 {@}",
];

fn error(text: &str) -> Option<ReadError> {
    read_history_from_bytes("", format!("\n{text}").as_bytes(), &HistoryReadOptions::default()).err()
}

fn files(name: &str, value: &str) -> Vec<String> {
    let json = JSON_WRITES.map(|text| text.replace('@', &format!("\"{name}\":{value}")));
    json.into_iter().chain(EDN_WRITES.map(|text| text.replace('@', &format!(":{name} {value}")))).collect()
}

#[test]
fn a_field_that_looks_like_an_outcome_is_named_with_its_line() {
    let fields = r#"Err="ErrVersion" error="busy" ERROR_CODE=11 errMsg="x" errors=["x"] status="failed" HTTPStatus=503
        ok=false ok?=false isSuccess=0 code=-1 result="rejected" expectedVersion=3 applied=false timed-out=true
        timeout=true state="aborted" found=false"#;
    for (name, value) in fields.split_whitespace().filter_map(|field| field.split_once('=')) {
        // Only a value can contradict `found`, and a dbcop transaction has none.
        for text in files(name, value).iter().filter(|text| name != "found" || text.starts_with('{')) {
            let error = error(text).expect(text);
            assert!(
                error.line == Some(2) && error.to_string().contains(&format!("{name}”")),
                "{text}: {error}"
            );
        }
    }
}

#[test]
fn harmless_empty_and_successful_fields_are_ignored() {
    let fields = r#"Err="OK" Err="" err="<nil>" error=null errors=[] error=false status=200 status="SUCCESS" ok=true code=0
        result="write_ok" revision=0 app_version=3 ver="1.2.3" node="n1" timeout=500 country_code="NZ" token=4
        state="leader" note="failed" last_applied=12"#;
    for (name, value) in fields.split_whitespace().filter_map(|field| field.split_once('=')) {
        for text in files(name, value) {
            assert_eq!(error(&text), None, "{text}");
        }
    }
}

#[test]
fn a_field_is_compared_with_the_recorded_outcome() {
    for (text, is_refused) in [
        ("{:process 0 :type :fail :f :write :value 7 :error [:conflict {:ok true}] :status 409}", false),
        ("{:process 0 :type :info :f :write :value 7 :error :timeout}", false),
        ("{:process 0 :type :invoke :f :write :value 7 :ok false}", false),
        ("{:process 0 :type :ok :f :write :value {:status :failed}}", false),
        ("{:process 0 :type :ok :f :read :value nil :error :not-found}", false),
        ("{:process 0 :type :ok :f :read :value 7 :result 7}", false),
        ("{:process 0 :type :ok :f :read :result 7}", true),
        ("{:process 0 :type :fail :f :write :value 7 :applied true}", true),
        ("{:process 0 :type :invoke :f :write :value 7 :version 2}", true),
        ("{:process 0 :type :ok :f :write :value 7 :output {:err :busy}}", true),
        ("0 :info :write 7 :no-leader", false),
        ("0 :ok :write 7 n1", false),
        ("0 :ok :write 7 :no-leader", true),
        (r#"{"Input":{"Op":1,"Value":"a"},"Call":1,"Output":"ErrVersion","Return":2}"#, true),
        (r#"{"Input":{"Op":0},"Call":1,"Output":{"Value":"a","Version":2},"Return":2}"#, true),
        (r#"{"Input":{"Op":0},"Call":1,"Output":{"Value":"","Err":"ErrNoKey"},"Return":2}"#, false),
        (r#"[[{"events":[["w",0,7]],"committed":false,"error":"conflict"}]]"#, false),
        (r#"[[{"events":[["w",0,7]],"committed":0}]]"#, true),
        ("w x 7 failed", true),
        ("w(1,7,0,0,failed)", true),
    ] {
        assert_eq!(error(text).is_some(), is_refused, "{text}");
    }
}
