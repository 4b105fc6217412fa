'use client';
import { useConnection, useTable } from 'millrace/react';
import { Answer } from './Answer';
import { millrace } from './client';
import { Online } from './Online';

export default function Page() {
  const state = useConnection(millrace);
  const { rows, isLoading } = useTable(millrace, { topic: 'bookings' });
  return <>
    <h1>{`${state}, ${isLoading ? 'loading' : `${rows.length} booking`}`}</h1>
    <Online room="lobby" typing />
    <Answer id="ann/17" />
  </>;
}
