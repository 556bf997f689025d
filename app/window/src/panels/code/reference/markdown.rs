//! Reads a page of the manual into the blocks that the reference can show.

use std::mem::take;

use pulldown_cmark::{Event, HeadingLevel, Options, Parser, Tag, TagEnd};

#[derive(Debug, PartialEq)]
pub(super) enum Block {
    Heading(String),
    /// A paragraph or an item of a list.
    Paragraph(Vec<Span>),
    Code(String),
    /// Rows of cells. The first row is the header.
    Table(Vec<Vec<Vec<Span>>>),
}

#[derive(Debug, PartialEq)]
pub(super) enum Span {
    Plain(String),
    Bold(String),
    Code(String),
}

pub(super) fn plain_text(spans: &[Span]) -> String {
    spans.iter().map(|(Span::Plain(text) | Span::Bold(text) | Span::Code(text))| text.as_str()).collect()
}

/// Leaves out the page's title, and the targets of its links, which are files in the repository.
pub(super) fn parse(source: &str) -> Vec<Block> {
    let mut blocks = Vec::new();
    let mut spans = Vec::new();
    let mut cells = Vec::new();
    let mut rows = Vec::new();
    let mut is_bold = false;
    let mut next_item_number = None;

    for event in Parser::new_ext(source, Options::ENABLE_TABLES) {
        match event {
            Event::Text(text) if is_bold => spans.push(Span::Bold(text.into_string())),
            Event::Text(text) => spans.push(Span::Plain(text.into_string())),
            Event::Code(code) => spans.push(Span::Code(code.into_string())),
            Event::SoftBreak => spans.push(Span::Plain(" ".to_owned())),
            Event::Start(Tag::Strong) => is_bold = true,
            Event::End(TagEnd::Strong) => is_bold = false,

            Event::Start(Tag::List(first_number)) => next_item_number = first_number,
            Event::Start(Tag::Item) => {
                spans.push(Span::Plain(
                    next_item_number.map_or("• ".to_owned(), |number| format!("{number}. ")),
                ));
                next_item_number = next_item_number.map(|number| number + 1);
            }

            Event::End(TagEnd::Heading(HeadingLevel::H1)) => spans.clear(),
            Event::End(TagEnd::Heading(_)) => blocks.push(Block::Heading(plain_text(&take(&mut spans)))),
            Event::End(TagEnd::Paragraph | TagEnd::Item) | Event::Start(Tag::CodeBlock(_))
                if !spans.is_empty() =>
            {
                blocks.push(Block::Paragraph(take(&mut spans)));
            }
            Event::End(TagEnd::CodeBlock) => {
                blocks.push(Block::Code(plain_text(&take(&mut spans)).trim_end().to_owned()));
            }

            Event::End(TagEnd::TableCell) => cells.push(take(&mut spans)),
            Event::End(TagEnd::TableHead | TagEnd::TableRow) => rows.push(take(&mut cells)),
            Event::End(TagEnd::Table) => blocks.push(Block::Table(take(&mut rows))),
            _ => {}
        }
    }
    blocks
}
