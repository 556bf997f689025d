//! Divides an assignment's Markdown into blocks: headings, paragraphs, lists, quotations, tables and code.

use lessons::format::prose::{Paragraph, ProseSpan};

#[derive(Debug, PartialEq)]
pub enum Block {
    /// A heading, with its number of `#` signs.
    Heading(usize, String),
    Paragraph(Paragraph),
    /// An item of a list, with its bullet or number. `depth` counts the lists around its own.
    Item {
        depth: usize,
        marker: String,
        text: Paragraph,
    },
    Quotation(Paragraph),
    /// The rows of a table. The first is the header, and all have as many cells.
    Table(Vec<Vec<Paragraph>>),
    Code {
        is_python: bool,
        text: String,
    },
}

/// Deeper lists are indented like those at this depth.
const MAX_LIST_DEPTH: usize = 3;

pub(super) fn parse(markdown: &str) -> Vec<Block> {
    let mut lines = markdown.lines().map(str::trim_end).peekable();
    let mut blocks = Vec::new();
    // The indentation of each open list.
    let mut lists: Vec<usize> = Vec::new();
    while let Some(whole) = lines.next() {
        let (line, indent) = (whole.trim_start(), indentation(whole));
        if line.is_empty() {
            continue;
        }
        lists.retain(|outer| *outer < indent);
        blocks.push(if let Some((fence, language)) = split_fence(line) {
            let is_end = |line: &str| split_fence(line.trim()).is_some_and(|it| it.0.starts_with(fence));
            let code = lines.by_ref().take_while(|line| !is_end(line));
            let text = Vec::from_iter(code.map(|line| &line[indentation(line).min(indent)..])).join("\n");
            Block::Code { is_python: language.starts_with("py"), text }
        } else if let Some((level, title)) = split_heading(line) {
            Block::Heading(level, inline(title).plain_text())
        } else if line.contains('|') && lines.next_if(|next| is_table_rule(next)).is_some() {
            let mut rows = vec![cells(line)];
            while let Some(row) = lines.next_if(|next| next.contains('|')) {
                let mut row = cells(row);
                row.resize(rows[0].len(), Paragraph::default());
                rows.push(row);
            }
            Block::Table(rows)
        } else {
            let (item, is_quoted) = (split_item(line), line.starts_with('>'));
            let mut text = item.map_or(unquoted(line), |(_, text)| text).to_owned();
            let continues = |next: &&str| match next.trim_start() {
                next if next.starts_with('>') => is_quoted && !unquoted(next).is_empty(),
                next => !interrupts(next, item.is_some() || !lists.is_empty()),
            };
            while let Some(next) = lines.next_if(continues) {
                text.extend([" ", unquoted(next.trim_start())]);
            }
            match item {
                Some((marker, _)) => {
                    let depth = lists.len().min(MAX_LIST_DEPTH);
                    lists.push(indent);
                    Block::Item { depth, marker: marker.to_owned(), text: inline(&text) }
                }
                None if is_quoted => Block::Quotation(inline(&text)),
                None => Block::Paragraph(inline(&text)),
            }
        });
    }
    blocks
}

fn indentation(line: &str) -> usize {
    line.len() - line.trim_start_matches([' ', '\t']).len()
}

fn unquoted(line: &str) -> &str {
    line.strip_prefix('>').map_or(line, str::trim_start)
}

/// Whether `line` ends the text before it. Outside a list, the only number that does so is 1, because a wrapped sentence may end
/// with any other.
fn interrupts(line: &str, is_in_list: bool) -> bool {
    line.is_empty()
        || line.starts_with('|')
        || split_fence(line).is_some()
        || split_heading(line).is_some()
        || split_item(line).is_some_and(|(marker, _)| is_in_list || matches!(marker, "•" | "1." | "1)"))
}

fn split_fence(line: &str) -> Option<(&str, &str)> {
    let mark = line.chars().next().filter(|mark| matches!(mark, '`' | '~'))?;
    let (fence, language) = line.split_at(line.len() - line.trim_start_matches(mark).len());
    (fence.len() >= 3 && !language.contains('`')).then_some((fence, language.trim()))
}

fn split_heading(line: &str) -> Option<(usize, &str)> {
    let (marks, title) = line.split_once(' ')?;
    (!marks.is_empty() && marks.bytes().all(|mark| mark == b'#')).then_some((marks.len(), title.trim()))
}

/// Returns the marker to display, and the text after it.
fn split_item(line: &str) -> Option<(&str, &str)> {
    let (marker, text) = line.split_once(' ')?;
    let is_number = marker.strip_suffix(['.', ')']).is_some_and(|number| number.parse::<u8>().is_ok());
    match marker {
        "-" | "*" | "+" | "•" => Some(("•", text.trim_start())),
        _ => is_number.then_some((marker, text.trim_start())),
    }
}

fn is_table_rule(line: &str) -> bool {
    line.contains('|') && line.contains('-') && line.chars().all(|c| "|-: ".contains(c))
}

/// Splits a row at each bar that is neither escaped nor inside inline code.
fn cells(row: &str) -> Vec<Paragraph> {
    let row = row.trim();
    let (mut cells, mut cell, mut is_code) = (Vec::new(), String::new(), false);
    for c in row.strip_prefix('|').unwrap_or(row).chars() {
        is_code ^= c == '`';
        match c {
            '|' if cell.ends_with('\\') => cell.replace_range(cell.len() - 1.., "|"),
            '|' if !is_code => cells.push(inline(std::mem::take(&mut cell).trim())),
            _ => cell.push(c),
        }
    }
    cells.extend((!cell.is_empty()).then(|| inline(cell.trim())));
    cells
}

/// Parses bold text, code and values from the run. Text with a malformed value is shown as it is.
fn inline(text: &str) -> Paragraph {
    let verbatim = |_| Paragraph { line: 0, pieces: vec![ProseSpan::Plain(text.to_owned())] };
    let mut paragraph = Paragraph::parse(text).unwrap_or_else(verbatim);
    for piece in &mut paragraph.pieces {
        if let ProseSpan::Plain(text) = piece {
            *text = spell_out_links(text);
        }
    }
    paragraph
}

/// Rewrites each `[text](address)` as `text (address)`.
fn spell_out_links(mut text: &str) -> String {
    let mut plain = String::new();
    while let Some((before, after)) = text.split_once("](") {
        match before.rsplit_once('[') {
            Some((before, label)) => plain.extend([before, label, " ("]),
            None => plain.extend([before, "]("]),
        }
        text = after;
    }
    plain + text
}

#[cfg(test)]
mod tests {
    use super::*;

    fn item(depth: usize, marker: &str, text: &str) -> Block {
        Block::Item { depth, marker: marker.to_owned(), text: inline(text) }
    }

    #[test]
    fn each_kind_of_block_ends_the_one_before() {
        let markdown = "Intro, until term\n2. See [Raft](https://raft.github.io).\r\n## The `log`\n1. One\n   more\n   - Inner\n\
            2. Two\n   ```python\n   if x:\n\n       # - y\n   ```\n> Quoted\n> twice\n\n~~~\n```\nnever closed";
        let code = |is_python, text: &str| Block::Code { is_python, text: text.to_owned() };
        let expected = [
            Block::Paragraph(inline("Intro, until term 2. See Raft (https://raft.github.io).")),
            Block::Heading(2, "The log".to_owned()),
            item(0, "1.", "One more"),
            item(1, "•", "Inner"),
            item(0, "2.", "Two"),
            code(true, "if x:\n\n    # - y"),
            Block::Quotation(inline("Quoted twice")),
            code(false, "```\nnever closed"),
        ];
        assert_eq!(parse(markdown), expected);
    }

    #[test]
    fn a_tables_rows_have_as_many_cells_as_its_header() {
        let rows = [["a", "b"], ["`int | None`", "x | y"], ["é", ""], ["1", "2"]];
        assert_eq!(
            parse("Cut n1 | n2\n| a | b |\n|-|:-:|\n| `int | None` | x \\| y |\n| é |\n1 | 2 | 3"),
            [
                Block::Paragraph(inline("Cut n1 | n2")),
                Block::Table(rows.map(|it| it.map(inline).into()).into())
            ]
        );
    }
}
