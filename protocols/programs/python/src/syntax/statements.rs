//! Parses statements and blocks.

use super::Parsed;
use super::ast::*;
use super::lexer::Kind;
use super::parser::Parser;

impl Parser<'_> {
    pub fn statements_until(&mut self, end: Kind) -> Parsed<Block> {
        let mut block = Vec::new();
        while !self.eat_kind(end) {
            let at = self.at();
            match self.nested(Self::compound)? {
                Some(statement) => block.push((statement, at)),
                None => block.append(&mut self.line()?),
            }
        }
        Ok(block)
    }

    /// A colon and the statements that belong to it.
    pub fn block(&mut self) -> Parsed<Block> {
        self.expect(":")?;
        if self.peek().kind != Kind::Newline {
            return self.line();
        }
        self.indent()?;
        self.nested(|parser| parser.statements_until(Kind::Dedent))
    }

    pub fn indent(&mut self) -> Parsed<()> {
        let line = self.at().line;
        if self.eat_kind(Kind::Newline) && self.eat_kind(Kind::Indent) {
            return Ok(());
        }
        self.at().indentation_error(&format!("expected an indented block after line {line}"))
    }

    fn clause(&mut self, keyword: &str) -> Parsed<Block> {
        Ok(self.after(keyword, Self::block)?.unwrap_or_default())
    }

    fn line(&mut self) -> Parsed<Block> {
        let mut block = Vec::new();
        loop {
            let first = self.peek();
            block.push((self.simple()?, first.at));
            let has_semicolon = self.eat(";");
            match first.text {
                _ if self.eat_kind(Kind::Newline) => return Ok(block),
                _ if has_semicolon => {}
                "type" => return first.at.unsupported("the type statement of Python 3.12"),
                "print" if self.starts_expression() => {
                    return first
                        .at
                        .error("Missing parentheses in call to 'print'. Did you mean print(...)?");
                }
                _ => return self.invalid(),
            }
        }
    }

    fn compound(&mut self) -> Parsed<Option<Stmt>> {
        if self.peek().kind == Kind::Indent {
            return self.at().indentation_error("unexpected indent");
        }
        Ok(Some(match self.look_ahead(usize::from(self.sees("async"))).text {
            "if" => {
                self.expect("if")?;
                let branches = self.separated("elif", |parser| {
                    Ok(Branch { line: parser.at().line, test: parser.expression()?, body: parser.block()? })
                })?;
                Stmt::If(branches, self.clause("else")?)
            }
            "while" => {
                self.expect("while")?;
                Stmt::While(self.expression()?, self.block()?, self.clause("else")?)
            }
            "for" => Stmt::For(self.for_header(Self::expressions)?, self.block()?, self.clause("else")?),
            "try" => self.try_statement()?,
            "with" => self.with_statement()?,
            "def" | "class" | "@" => self.definition()?,
            "match" if self.line_ends_with_colon() => self.match_statement()?,
            _ => return Ok(None),
        }))
    }

    fn line_ends_with_colon(&self) -> bool {
        let line = self.tokens.iter().skip(self.next).take_while(|token| token.kind != Kind::Newline);
        line.last().is_some_and(|token| token.text == ":")
    }

    fn try_statement(&mut self) -> Parsed<Stmt> {
        self.expect("try")?;
        let body = self.block()?;
        let mut handlers = Vec::<Handler>::new();
        while self.eat("except") {
            if self.sees("*") {
                return self.at().unsupported("except*");
            }
            if handlers.last().is_some_and(|handler| handler.class.is_none()) {
                return self.at().error("default 'except:' must be last");
            }
            let (line, class) = (self.at().line, self.optional(Self::expression)?);
            handlers.push(Handler { line, class, name: self.after("as", Self::name)?, body: self.block()? });
        }
        if handlers.is_empty() && !self.sees("finally") {
            return self.at().error("expected 'except' or 'finally' block");
        }
        Ok(Stmt::Try(Box::new(Try {
            body,
            handlers,
            otherwise: self.clause("else")?,
            finally: self.clause("finally")?,
        })))
    }

    fn with_statement(&mut self) -> Parsed<Stmt> {
        let is_async = self.eat("async");
        self.expect("with")?;
        let item = |parser: &mut Self| Ok((parser.expression()?, parser.after("as", Self::target)?));
        let start = self.next;
        // A parenthesis may enclose all the items, or only begin the first expression.
        let items = if self.eat("(")
            && let Ok(items) = self.list_until(")", item)
            && self.sees(":")
        {
            items
        } else {
            self.next = start;
            self.separated(",", item)?
        };
        Ok(Stmt::With { items, body: self.block()?, is_async })
    }

    fn definition(&mut self) -> Parsed<Stmt> {
        let mut decorators = Vec::new();
        while self.eat("@") {
            decorators.push(self.expression()?);
            if !self.eat_kind(Kind::Newline) {
                return self.invalid();
            }
        }
        if self.look_ahead(2).text == "[" {
            return self.at().unsupported("the type parameter syntax of Python 3.12");
        }
        if let Some(name) = self.after("class", Self::name)? {
            let bases = self.after("(", Self::arguments)?.unwrap_or_default();
            return Ok(Stmt::Class(Box::new(Class { name, bases, body: self.block()?, decorators })));
        }
        let (line, is_async) = (self.at().line, self.eat("async"));
        self.expect("def")?;
        let name = self.name()?;
        self.expect("(")?;
        let mut parameters = self.parameters(")")?;
        parameters
            .annotations
            .extend(self.after("->", Self::annotation)?.map(|result| ("return".to_owned(), result)));
        let body = self.block()?;
        Ok(Stmt::Function(Box::new(Function { line, name, parameters, body, is_async, decorators })))
    }

    /// The parameters of a function (up to `)`) or of a lambda (up to `:`).
    pub fn parameters(&mut self, close: &str) -> Parsed<Parameters> {
        let mut annotations = Vec::new();
        let mut annotated_name = |parser: &mut Self| -> Parsed<String> {
            let name = parser.name()?;
            if close == ")" && parser.eat(":") {
                annotations.push((name.clone(), parser.annotation()?));
            }
            Ok(name)
        };
        let mut all = Parameters::default();
        let mut keyword_only = false;
        self.each_until(close, &mut |parser| {
            let at = parser.at();
            if all.keywords.is_some() {
                return at.error("arguments cannot follow var-keyword argument");
            } else if parser.eat("**") {
                all.keywords = Some(annotated_name(parser)?);
            } else if !keyword_only && parser.eat("/") {
                all.positional_only = all.positional;
            } else if !keyword_only && parser.eat("*") {
                keyword_only = true;
                all.rest = if parser.sees(",") { None } else { Some(annotated_name(parser)?) };
            } else {
                let (name, default) = (annotated_name(parser)?, parser.after("=", Self::expression)?);
                if !keyword_only && default.is_none() && matches!(all.named.last(), Some((_, Some(_)))) {
                    return at.error("non-default argument follows default argument");
                }
                all.named.push((name, default));
                all.positional += usize::from(!keyword_only);
            }
            Ok(())
        })?;
        Ok(Parameters { annotations, ..all })
    }

    fn annotation(&mut self) -> Parsed<Annotation> {
        let (start, value) = (self.next, self.expression()?);
        let text: String = self.tokens[start..self.next].iter().map(|token| token.text).collect();
        Ok(Annotation { value, text: text.replace(',', ", ").replace('|', " | ") })
    }

    fn simple(&mut self) -> Parsed<Stmt> {
        Ok(match self.advance().text {
            "pass" => Stmt::Pass,
            "break" => Stmt::Break,
            "continue" => Stmt::Continue,
            "return" => Stmt::Return(self.optional(Self::expressions)?),
            "del" => Stmt::Delete(self.expressions()?),
            "raise" => Stmt::Raise {
                exception: self.optional(Self::expression)?,
                cause: self.after("from", Self::expression)?,
            },
            "assert" => Stmt::Assert(self.expression()?, self.after(",", Self::expression)?),
            "global" => Stmt::Global(self.separated(",", Self::name)?),
            "nonlocal" => Stmt::Nonlocal(self.separated(",", Self::name)?),
            "import" => Stmt::Import(self.separated(",", Self::alias)?),
            "from" => self.import_from()?,
            _ => {
                self.next -= 1;
                self.assignment()?
            }
        })
    }

    fn alias(&mut self) -> Parsed<Alias> {
        Ok(Alias { name: self.separated(".", Self::name)?.join("."), rename: self.after("as", Self::name)? })
    }

    fn import_from(&mut self) -> Parsed<Stmt> {
        // A relative import keeps its dots, and fails only when it runs.
        let mut module = String::new();
        while self.eat(".") || self.eat("...") {
            module.push('.');
        }
        if module.is_empty() || !self.sees("import") {
            module += &self.separated(".", Self::name)?.join(".");
        }
        self.expect("import")?;
        let names = if self.eat("*") {
            Vec::new()
        } else if self.eat("(") && !self.sees(")") {
            self.list_until(")", Self::alias)?
        } else {
            self.separated(",", Self::alias)?
        };
        Ok(Stmt::ImportFrom(module, names))
    }

    /// Any kind of assignment, or an expression on its own.
    fn assignment(&mut self) -> Parsed<Stmt> {
        let mut last = self.expressions()?;
        if self.eat(":") {
            return Ok(Stmt::Annotated {
                target: last,
                annotation: self.annotation()?,
                value: self.after("=", Self::expressions)?,
            });
        }
        if let Some(op) = self.peek().text.strip_suffix('=').and_then(BinaryOp::from_symbol) {
            self.advance();
            return Ok(Stmt::Augmented(op, last, self.expressions()?));
        }
        let mut targets = Vec::new();
        while self.eat("=") {
            targets.push(std::mem::replace(&mut last, self.expressions()?));
        }
        Ok(if targets.is_empty() { Stmt::Expr(last) } else { Stmt::Assign(targets, last) })
    }
}
