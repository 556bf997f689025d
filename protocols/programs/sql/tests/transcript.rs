//! The notation in which our results and PostgreSQL's are compared.

pub fn show_rows(rows: Vec<Vec<String>>) -> String {
    let mut rows = Vec::from_iter(rows.iter().map(|row| row.join(",")));
    rows.sort();
    format!("[{}]", rows.join(" "))
}

/// What one statement of `sender` led to, given the results that arrived from each connection.
pub fn show_step(sender: u8, mut results: Vec<(u8, String)>) -> String {
    results.sort();
    let own =
        results.iter().find(|(connection, _)| *connection == sender).map_or("waits", |(_, result)| result);
    let others = results.iter().filter(|(connection, _)| *connection != sender);
    own.to_owned()
        + &*String::from_iter(others.map(|(connection, result)| format!(", T{connection} gets {result}")))
}
